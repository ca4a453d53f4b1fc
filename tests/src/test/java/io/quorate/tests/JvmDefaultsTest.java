package io.quorate.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.junit.ArchTest;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.text.NumberFormat;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Calendar;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that no main code uses the JVM's default locale, charset or time zone, which an embedded node cannot choose. {@code
 * ArchitectureTest} runs these rules.
 */
class JvmDefaultsTest {
    /** Matches calls such as {@code String.getBytes()}, with the simple names of the JDK's owner and parameter types. */
    private static final Pattern USES_A_DEFAULT = Pattern.compile(
            String.join(
                    "|",
                    "(String|PrintStream|PrintWriter|Console)\\.(format|printf)\\(String,.*",
                    "String\\.(formatted\\(.*|(toLowerCase|toUpperCase|getBytes)\\(\\))",
                    "String\\.<init>\\(byte\\[](,int,int)?\\)",
                    "ByteArrayOutputStream\\.toString\\(\\)",
                    "(InputStreamReader|OutputStreamWriter|FileReader|FileWriter|PrintStream|Scanner)\\.<init>\\((?!.*Charset).*",
                    "PrintWriter\\.<init>\\((?!Writer|.*Charset).*",
                    "URL(En|De)coder\\.(en|de)code\\(String\\)",
                    "(Formatter|MessageFormat|SimpleDateFormat|DecimalFormatSymbols)\\.<init>\\((?!.*Locale).*",
                    "DecimalFormat\\.<init>\\((String)?\\)|MessageFormat\\.format\\(String,.*",
                    "(\\w+Format|\\w+FormatSymbols|Collator|BreakIterator)\\.get\\w*Instance\\((?!.*Locale).*",
                    "DateTimeFormatter(Builder)?\\.(ofPattern|ofLocalized\\w+|toFormatter)\\((?!.*Locale).*",
                    "(Calendar\\.getInstance|GregorianCalendar\\.<init>)\\((?!TimeZone,Locale).*",
                    "(Local\\w+|Zoned\\w+|Offset\\w+|Year\\w*|MonthDay)\\.now\\(\\)|Date\\.toString\\(\\)",
                    "ZoneId\\.systemDefault.*|Clock\\.systemDefaultZone.*|(TimeZone|Locale)\\.getDefault.*|Charset\\.defaultCharset.*"));

    /** The kit varies the defaults on purpose, and the command recovers the bytes of arguments that the JVM has decoded. */
    private static final Pattern EXEMPT =
            Pattern.compile("io\\.quorate\\.(tests\\.kit\\.(Conditions|machine\\..*)|cli\\.text\\.ProcessArguments)");

    private static List<String> usesOfDefaults(JavaClasses classes) {
        return classes.stream()
                .filter(type -> !EXEMPT.matcher(type.getName()).matches())
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> call.getTargetOwner().getName().startsWith("java."))
                .filter(call -> USES_A_DEFAULT.matcher(signature(call)).matches())
                .map(call -> signature(call) + " " + call.getSourceCodeLocation())
                .toList();
    }

    private static String signature(JavaCodeUnitAccess<?> call) {
        return call.getTarget().getRawParameterTypes().stream()
                .map(JavaClass::getSimpleName)
                .collect(Collectors.joining(
                        ",", call.getTargetOwner().getSimpleName() + "." + call.getName() + "(", ")"));
    }

    @ArchTest
    static void mainCodeNamesItsLocaleCharsetAndTimeZone(JavaClasses classes) {
        assertThat(usesOfDefaults(classes))
                .as("calls that need Locale.ROOT, StandardCharsets.UTF_8 or ZoneOffset.UTC")
                .isEmpty();
    }

    @ArchTest
    static void theRuleFindsPlantedCalls(JavaClasses classes) {
        assertThat(usesOfDefaults(new ClassFileImporter().importClasses(Planted.class)))
                .hasSize(13);
    }

    private static final class Planted {
        Stream<Object> calls(String text) {
            Function<String, String> lowerCase = String::toLowerCase;
            return Stream.of(
                    lowerCase,
                    String.format("%d", 1),
                    text.formatted(1),
                    text.getBytes(),
                    new String(new byte[0]),
                    new ByteArrayOutputStream().toString(),
                    new InputStreamReader(System.in),
                    new PrintWriter(System.out),
                    NumberFormat.getIntegerInstance(),
                    DateTimeFormatter.ofPattern(text),
                    Calendar.getInstance(),
                    LocalDate.now(),
                    ZoneId.systemDefault());
        }
    }
}

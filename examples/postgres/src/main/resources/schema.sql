create table customer_rows (
    name text primary key, city text, cents bigint,
    deleted boolean not null, revision bigint not null, position int not null);

create table last_reset as select 0::bigint as revision;

create view customers as
    select name, city, cents from customer_rows
    where not deleted and revision > (select revision from last_reset);

-- The requests of compare.sh:  wrk -s requests.lua URL -- etcd|quorate put|get [close]
-- They cycle through 10,000 keys in a scattered order. Each value is 256 random bytes.
local KEYS = 10000
local requests, sent, headers = {}, 0, {}

local function random_text(length, character)
    local characters = {}
    for i = 1, length do characters[i] = character() end
    return table.concat(characters)
end

local function any_byte() return string.char(math.random(0, 255)) end

local function base64_digit()
    local i = math.random(64)
    return ("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"):sub(i, i)
end

-- A key of twelve digits is also valid base64, which etcd's gateway wants.
local formats = {
    quorate = {
        put = function(key) return wrk.format("PUT", wrk.path .. key, headers, random_text(256, any_byte)) end,
        get = function(key) return wrk.format("GET", wrk.path .. key, headers) end,
    },
    etcd = {
        put = function(key)
            local value = random_text(341, base64_digit) .. "A=="
            return wrk.format("POST", "/v3/kv/put", headers, ('{"key":"%s","value":"%s"}'):format(key, value))
        end,
        get = function(key) return wrk.format("POST", "/v3/kv/range", headers, ('{"key":"%s"}'):format(key)) end,
    },
}

function init(arguments)
    headers.Host = wrk.host
    if arguments[1] == "quorate" and os.getenv("TOKEN") then headers.Authorization = "Bearer " .. os.getenv("TOKEN") end
    if arguments[3] == "close" then headers.Connection = "close" end
    for i = 1, KEYS do
        requests[i] = formats[arguments[1]][arguments[2]](("%012d"):format(i * 7919 % KEYS))
    end
end

function request()
    sent = sent + 1
    return requests[sent % KEYS + 1]
end

function done(summary, latency)
    local errors = summary.errors
    local failed = errors.connect + errors.read + errors.write + errors.status + errors.timeout
    io.write(("result %7.0f requests/s, p50 %6.1f ms, p99 %6.1f ms, %d failed\n"):format(
        (summary.requests - errors.status) / summary.duration * 1e6, latency:percentile(50) / 1000, latency:percentile(99) / 1000, failed))
end

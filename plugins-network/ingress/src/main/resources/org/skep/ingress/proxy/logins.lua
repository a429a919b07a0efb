-- Makes a request wait until skepd has compared its password with a hash. A hash would block a thread of HAProxy,
-- and with that thread the requests of other routes. LoginChecker is the other side.
local MAX_PER_LIST = 32
local MAX_PER_CLIENT = 4
local POLL_MILLIS = 20
local TIMEOUT_SECONDS = 15

-- The waiting logins of each list of users, oldest first.
local queues = {}

-- Returns nil if the queue has no room. Requests with the same credentials share one login.
local function enqueue(list, client, credentials)
    local queue = queues[list] or {}
    queues[list] = queue
    local now = core.now().sec
    while queue[1] and queue[1].deadline < now do
        table.remove(queue, 1)
    end
    local of_client = 0
    for _, login in ipairs(queue) do
        if login.credentials == credentials then
            return login
        end
        of_client = of_client + (login.client == client and 1 or 0)
    end
    if #queue < MAX_PER_LIST and of_client < MAX_PER_CLIENT then
        local login = {client = client, credentials = credentials, deadline = now + TIMEOUT_SECONDS}
        table.insert(queue, login)
        return login
    end
end

core.register_action("check-login", {"http-req"}, function(txn)
    local login = enqueue(txn:get_var("txn.list"), txn:get_var("txn.subnet"), txn:get_var("txn.credentials"))
        or {status = 429}
    while not login.status and core.now().sec <= login.deadline do
        core.msleep(POLL_MILLIS)
    end
    txn:set_var("txn.login_status", login.status or 503)
end)

-- Lists only one login of each list, so that guesses for one list do not delay the logins of other lists.
core.register_cli({"next-logins"}, "next-logins: wait up to a second for logins", function(applet)
    for _ = 1, 1000 // POLL_MILLIS do
        local lines = ""
        for list, queue in pairs(queues) do
            lines = lines .. (queue[1] and list .. " " .. queue[1].credentials .. "\n" or "")
        end
        if lines ~= "" then
            return applet:send(lines)
        end
        core.msleep(POLL_MILLIS)
    end
end)

core.register_cli({"end-login"}, "end-login <list> <credentials> <status>", function(_, _, list, credentials, status)
    local login = (queues[list] or {})[1]
    if login and login.credentials == credentials then
        login.status = tonumber(status)
        table.remove(queues[list], 1)
    end
end)

-- Ends a request without a length when its body exceeds the route's limit. HAProxy's rules see only the first buffer.
local BodyLimit = {id = "body limit", flags = filter.FLT_CFG_FL_HTX}
BodyLimit.__index = BodyLimit

function BodyLimit:new()
    return setmetatable({}, BodyLimit)
end

function BodyLimit:http_headers(txn, message)
    if not message:is_resp() then
        self.remaining = txn:get_var("txn.max_stream")
        if self.remaining then
            filter.register_data_filter(self, message.channel)
        end
    end
end

function BodyLimit:http_payload(txn, message)
    self.remaining = self.remaining - #(message:body() or "")
    if self.remaining < 0 then
        txn:set_var("txn.too_large", 1)
        -- HAProxy 2.6 ignores the result filter.ERROR here, and sends no response after txn:done.
        error("the request is too large")
    end
end

core.register_filter("limit-body", BodyLimit, function(class) return class end)

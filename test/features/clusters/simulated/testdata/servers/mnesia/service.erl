%% A set in a Mnesia table that every node has on disk.
-module(service).
-export([start/1]).

start([Port | Names]) ->
    Nodes = [list_to_atom(Name) || Name <- Names],
    case filelib:is_file("created") of
        true -> ok = mnesia:start();
        false -> create(Nodes)
    end,
    await(fun() -> mnesia:wait_for_tables([set], 1000) == ok end),
    ok = file:write_file("created", ""),
    Options = [{packet, http}, {active, false}, {reuseaddr, true}],
    {ok, Listener} = gen_tcp:listen(list_to_integer(Port), Options),
    accept(Listener).

%% The first node creates the schema and starts Mnesia everywhere.
create([First | _] = Nodes) when First == node() ->
    [await(fun() -> net_adm:ping(Node) == pong end) || Node <- Nodes],
    ok = mnesia:create_schema(Nodes),
    [ok = rpc:call(Node, mnesia, start, []) || Node <- Nodes],
    {atomic, ok} = mnesia:create_table(set, [{disc_copies, Nodes}]);
create(_) ->
    ok.

await(Condition) -> Condition() orelse (timer:sleep(100) == ok andalso await(Condition)).

accept(Listener) ->
    {ok, Socket} = gen_tcp:accept(Listener),
    spawn(fun() -> serve(Socket), gen_tcp:close(Socket) end),
    accept(Listener).

serve(Socket) ->
    {ok, {http_request, Method, {abs_path, [$/ | Element]}, _}} = gen_tcp:recv(Socket, 0),
    skip_headers(Socket),
    {atomic, Keys} = mnesia:sync_transaction(fun() ->
        [mnesia:write({set, list_to_integer(Element), true}) || Method == 'POST'],
        mnesia:all_keys(set)
    end),
    ok = mnesia:sync_log(),
    gen_tcp:send(Socket, io_lib:format("HTTP/1.0 200 OK\r\n\r\n~w", [Keys])).

skip_headers(Socket) ->
    {ok, Line} = gen_tcp:recv(Socket, 0),
    Line == http_eoh orelse skip_headers(Socket).

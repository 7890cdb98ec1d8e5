namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>Writes a configuration for HAProxy 2.6 and later. Its comments give the reason for each setting.</summary>
/// <remarks>
/// Each node is listed in several roles. For node 1, these are:
/// <list type="bullet">
/// <item>Ready: <c>pd1</c> may get clients while its <c>/readyz</c> succeeds. Where that check needs other settings
/// than the clients' connections, <c>ready/pd1</c> makes it.</item>
/// <item>Running: <c>running/pd1</c> gets no clients, and only checks <c>/healthz</c>. A gateway's proxy also asks
/// there whether the node has stale routes.</item>
/// <item>Stale: <c>pd1-stale</c> may get clients while no node is ready and <c>running/pd1</c> is up.</item>
/// </list>
/// A worker's proxy has only the first role, because workers get no stale answers.
/// </remarks>
internal sealed class HaproxyConfig
{
    private const string BothAddressFamilies = """

            # Otherwise HAProxy looks up IPv6 addresses only if this machine has a default route for them.
            .if version_atleast(3.3)
                dns-accept-family ipv4,ipv6
            .endif
        """;

    private readonly IReadOnlyList<ProxyTarget> targets;
    private readonly ProxyOptions options;
    private readonly List<HaproxyServer> servers;

    private HaproxyConfig(IReadOnlyList<ProxyTarget> targets, ProxyOptions options)
    {
        this.targets = targets;
        this.options = options;
        servers = HaproxyServer.List(targets, options);
    }

    // A node that has restarted without a majority is running, but has no stale routes.
    private string RunningCheckStart => options.Client == ProxyClient.Gateway ? "/healthz?stale-routes&" : "/healthz?";

    /// <summary>Returns the text of the configuration file.</summary>
    /// <param name="targets">The members, in the order in which HAProxy tries them.</param>
    /// <param name="options">The proxy's settings.</param>
    public static string Write(IReadOnlyList<ProxyTarget> targets, ProxyOptions options)
    {
        var config = new HaproxyConfig(targets, options);
        return options switch
        {
            { Client: ProxyClient.Worker } => config.WriteForWorker(),
            { Client: ProxyClient.Gateway, TlsFiles: not null } => config.WriteForGatewayWithTls(),
            _ => config.WriteForAnyClient(),
        };
    }

    private string WriteForAnyClient() => $"""
        {WriteTcpModeStart(checkTiming: "inter 500ms rise 2")}

        listen vectron-pd
            bind {options.ListenAddress}
            balance first
        {WriteCheck("/readyz?")}
            # Five failed checks outlast an election. Then the node's connections are closed, because clients would wait on them.
        {WriteServers(server => $"{server.Name} {server.Address} {server.HealthCheck} fall 5 "
            + "on-marked-down shutdown-sessions on-marked-up shutdown-backup-sessions")}
            # While no node is ready, a running one can serve -stale-routes. Its connections are closed when a node becomes ready.
        {WriteServers(DescribeStaleServer)}

        {WriteRunningBackend()}

        """;

    private string WriteForWorker() => $"""
        {WriteTcpModeStart(checkTiming: "inter 2s fastinter 1s downinter 1s rise 1")}

        listen vectron-pd
            bind {options.ListenAddress}
            balance first{WriteTlsSettings()}
            # When a node is no longer ready, its connections are closed, because a heartbeat has no deadline.
        {WriteServers(DescribeTrackingServer)}

        # A worker becomes suspect 11 s after its last heartbeat, so 6 s after the next one gets stuck.
        # A frozen node is left within 5.5 s: 2 s until the next check, three checks of 0.5 s, and two pauses of 1 s.
        # The pauses outlast an election.
        backend ready
        {WriteCheck("/readyz?")}
            timeout connect 500ms
            timeout check 500ms
        {WriteServers(server => $"{server.Name} {server.Address} {server.HealthCheck} fall 3")}

        """;

    private string WriteForGatewayWithTls() => $"""
        {WriteGlobalStart()}
            # Each thread would have its own connections to the nodes.
            nbthread 1
            # The same as the nodes' -max-streams.
            tune.h2.max-concurrent-streams 250
            # After a reload, the old process gets no new calls. It finishes its own, which may wait for up to 12 s.
            hard-stop-after 15s
        {WriteResolvers()}
        defaults
            timeout connect 1s
            timeout client 5m
            timeout server 5m
            # Start even if a name does not resolve.
            default-server init-addr libc,none inter 500ms rise 2

        # All calls share a few connections. After a fault a gateway opens hundreds, and handshakes are costly.
        listen calls
            bind {options.ListenAddress} proto h2
            mode http
            http-reuse always
            retries 0
            # A shared connection counts as open once a node has answered on it, which may take four attempts.
            timeout connect 5s
            # Leaves room for the shared connections.
            maxconn 3900
            # Lets a node limit the waiting calls of each client connection, and not those of the shared one.
            http-request set-header vectron-client-connection %[src]:%[src_port]
            server shared {options.InternalAddress} proto h2

        # Finds a node for each shared connection. In HTTP mode, HAProxy 3.2 and 3.4 would not try a second node.
        listen vectron-pd
            # Derived from --listen. No other proxy on this host may have the same address.
            bind {options.InternalAddress}
            mode tcp
            retries 3
            option redispatch 1
            option allbackups
            # Resets a connection that reaches no node. HAProxy 2.6 and 3.0 would not notice a plain close above.
            option nolinger
            timeout client-fin 5s
            timeout server-fin 5s
            # The gateway's pings end at this proxy. These probes find a lost connection while all calls are waiting.
            option srvtcpka
            srvtcpka-idle 2s
            srvtcpka-intvl 1s
            balance first{WriteTlsSettings()}
            # When a node is no longer ready, its calls are ended, because the gateway would wait for them.
        {WriteServers(server => $"{DescribeTrackingServer(server)} on-marked-up shutdown-backup-sessions")}
            # Until a node is ready again, a running one can serve -stale-routes.
        {WriteServers(DescribeStaleServer)}

        backend ready
        {WriteCheck("/readyz?")}
            # Five failed checks outlast an election.
        {WriteServers(server => $"{server.Name} {server.Address} {server.HealthCheck} fall 5")}

        {WriteRunningBackend()}

        """;

    private string WriteGlobalStart()
    {
        var account = options.User is { } user ? $"\n    user {user}\n    group {user}" : "";
        var keyFile = options.TlsFiles is { MayHaveKeyFile: true }
            ? "\n    # The key of NAME.crt may be in NAME.key.\n    ssl-load-extra-del-ext"
            : "";
        var families = options.TlsFiles is null ? "" : BothAddressFamilies;
        return $"""
            # Written by 'vectron-pd haproxy-config'. Write it again when the members change.
            global{account}
                maxconn 4000{keyFile}{families}
            """;
    }

    private string WriteTcpModeStart(string checkTiming)
    {
        var tlsComment = options.TlsFiles is null ? " TLS passes through." : "";

        // This time includes the handshake, and all workers connect at once when their node fails. It must leave time
        // for a second node within the 5 s that a starting worker waits.
        var connectTimeout = options.TlsFiles is null ? "1s" : "3s";
        return $"""
            {WriteGlobalStart()}
                # After a reload, the old process checks no health, so it must not keep its connections.
                hard-stop-after 5s
            {WriteResolvers()}
            defaults
                # Each client connection is one connection to a node, so the node notices a worker's crash.{tlsComment}
                mode tcp
                timeout connect {connectTimeout}
                retries 3
                option redispatch 1
                # Nodes ping idle clients every 30 s.
                timeout client 5m
                timeout server 5m
                timeout client-fin 5s
                timeout server-fin 5s
                # Start even if a name does not resolve.
                default-server init-addr libc,none {checkTiming}
            """;
    }

    private string WriteResolvers()
    {
        if (!targets.Any(target => target.HasDnsName))
        {
            return "";
        }

        // Workers are many, and their queries add up at the name server.
        var interval = options.Client == ProxyClient.Worker ? "5s" : "1s";
        return $"""

            # Follows changed IP addresses.
            # While DNS fails, the last address stays in use; 24 days is the longest time allowed.
            resolvers dns
                parse-resolv-conf
                timeout resolve {interval}
                hold valid {interval}
                hold nx 24d
                hold refused 24d
                hold timeout 24d
                hold other 24d

            """;
    }

    private string WriteTlsSettings()
    {
        if (options.TlsFiles is not { } files)
        {
            return "";
        }

        var (certificate, ca) = (HaproxyPath.Quote(files.Certificate), HaproxyPath.Quote(files.Ca));
        return $"""

                # Every client gets this certificate's identity. HAProxy verifies a node's name, but not its role.
                default-server ssl crt {certificate} ca-file {ca} verify required alpn h2
                # A server name (SNI) would override verifyhost, and keep a mismatch from being retried on another node.
                .if version_atleast(3.3)
                    default-server no-sni-auto
                .endif
                # Logs why a connection reached no node, about five times in 30 s at most.
                log stderr format raw daemon
                log-format "%t connection to %s failed (%ts): %[bc_err_str] %[ssl_bc_err_str]"
                stick-table type integer size 1 store gpc0,gpc0_rate(30s)
                acl may_log sc0_gpc0_rate lt 5
                # A client that hangs up without sending anything, as a probe does, is neither logged nor counted.
                acl has_sent req.len gt 0
                tcp-request inspect-delay 1s
                tcp-request content track-sc0 int(1)
                tcp-request content set-log-level silent unless has_sent may_log
                tcp-request content sc-inc-gpc0(0) if has_sent may_log
                tcp-response content set-log-level silent
                # tcp-ut ends a lost connection. It is ignored on default-server, and for a name without ipv4@ or ipv6@.
            """;
    }

    private string WriteRunningBackend() => $"""
        backend running
        {WriteCheck(RunningCheckStart)}
        {WriteServers(server => $"{server.Name} {server.Address} {server.HealthCheck} fall 3")}
        """;

    // All servers of a backend share one request, so it derives the address from a name such as pd1 or pd1-fixed.
    private string WriteCheck(string uriStart)
    {
        var addresses = targets.Select(target => $"regsub(^pd{target.NodeId}$,{target.Host}:{target.GrpcPort})");
        return $"""
                # A check names the node's advertised address, so it fails if another node gets the IP address.
                option httpchk
                http-check send meth GET uri-lf {uriStart}node=%[srv_name,field(1,-),{string.Join(',', addresses)}]
            """;
    }

    private string WriteServers(Func<HaproxyServer, string> describe) =>
        string.Join('\n', servers.Select(server => $"    server {describe(server)}"));

    private static string DescribeTrackingServer(HaproxyServer server) =>
        $"{server.Name} {server.Address}{server.ConnectionOptions} track ready/{server.Name} "
        + "on-marked-down shutdown-sessions";

    private static string DescribeStaleServer(HaproxyServer server) =>
        $"{server.Name}-stale {server.Address}{server.ConnectionOptions} backup track running/{server.Name} "
        + "on-marked-down shutdown-sessions";
}

namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>Writes a configuration for HAProxy 2.6 and later. Its comments give the reason for each setting.</summary>
/// <remarks>
/// Each node is listed in three roles. For node 1, these are:
/// <list type="bullet">
/// <item>Ready: <c>pd1</c> may get clients while its <c>/readyz</c> succeeds.</item>
/// <item>Running: <c>running/pd1</c> gets no clients, and only checks <c>/healthz</c>.</item>
/// <item>Stale: <c>pd1-stale</c> may get clients while no node is ready and <c>running/pd1</c> is up.</item>
/// </list>
/// </remarks>
internal static class HaproxyConfig
{
    private const string Resolvers = """

        # Follows changed IP addresses. While DNS fails, the last address stays in use; 24 days is the longest time allowed.
        resolvers dns
            parse-resolv-conf
            timeout resolve 1s
            hold valid 1s
            hold nx 24d
            hold refused 24d
            hold timeout 24d
            hold other 24d

        """;

    // allow-dup-ip is needed because a node's ready and stale roles have the same address in one backend.
    private const string ResolverOptions = " resolvers dns resolve-prefer ipv4 resolve-opts allow-dup-ip";

    /// <summary>Returns the text of the configuration file.</summary>
    /// <param name="targets">The members, in the order in which HAProxy tries them.</param>
    /// <param name="listenAddress">The host:port that clients dial.</param>
    /// <param name="usesTls">Whether the nodes serve TLS.</param>
    /// <param name="user">The user and group that HAProxy switches to; null to stay with those that start it.</param>
    public static string Write(
        IReadOnlyList<ProxyTarget> targets, string listenAddress, bool usesTls, string? user = null)
    {
        var servers = ListServers(targets, usesTls);
        var resolvers = targets.Any(target => target.HasDnsName) ? Resolvers : "";
        var account = user is null ? "" : $"\n    user {user}\n    group {user}";
        return $"""
            # Written by 'vectron-pd haproxy-config'. Write it again when the members change.
            global{account}
                maxconn 4000
                # After a reload, the old process checks no health, so it must not keep its connections.
                hard-stop-after 5s
            {resolvers}
            defaults
                # Each client connection is one connection to a node, so the node notices a worker's crash. TLS passes through.
                mode tcp
                timeout connect 1s
                retries 3
                option redispatch 1
                # Nodes ping idle clients every 30 s.
                timeout client 5m
                timeout server 5m
                timeout client-fin 5s
                timeout server-fin 5s
                # Start even if a name does not resolve.
                default-server init-addr libc,none inter 500ms rise 2

            listen vectron-pd
                bind {listenAddress}
                balance first
                option httpchk GET /readyz
                # Five failed checks outlast an election. Then the node's connections are closed, because clients would wait on them.
            {WriteLines(servers, WriteReadyServer)}
                # While no node is ready, a running one can serve -stale-routes. Its connections are closed when a node becomes ready.
            {WriteLines(servers, WriteStaleServer)}

            backend running
                option httpchk GET /healthz
            {WriteLines(servers, WriteRunningServer)}

            """;
    }

    private static List<Server> ListServers(IReadOnlyList<ProxyTarget> targets, bool usesTls)
    {
        var servers = new List<Server>();
        foreach (var target in targets)
        {
            servers.Add(CreateServer($"pd{target.NodeId}", target, followsDns: target.HasDnsName, usesTls));
        }

        // HAProxy uses hosts files and search domains only at its start. A node whose name needs them also appears as
        // "pd1-fixed", again in all three roles, which keeps the IP address from the start.
        foreach (var target in targets.Where(target => target.IsUnknownToDns))
        {
            servers.Add(CreateServer($"pd{target.NodeId}-fixed", target, followsDns: false, usesTls));
        }

        return servers;
    }

    private static Server CreateServer(string name, ProxyTarget target, bool followsDns, bool usesTls)
    {
        var dns = followsDns ? ResolverOptions : "";

        // Health checks do not verify the nodes' certificates; clients do that themselves. Otherwise a new certificate
        // authority would make the checks fail, and HAProxy would close every connection.
        var tls = usesTls ? " check-ssl verify none" : "";
        return new Server(
            name, Address: $"{target.Host}:{target.GrpcPort}{dns}", HealthCheck: $"check port {target.HttpPort}{tls}");
    }

    private static string WriteLines(List<Server> servers, Func<Server, string> writeServer) =>
        string.Join('\n', servers.Select(server => "    " + writeServer(server)));

    private static string WriteReadyServer(Server server) =>
        $"server {server.Name} {server.Address} {server.HealthCheck} fall 5 "
        + "on-marked-down shutdown-sessions on-marked-up shutdown-backup-sessions";

    private static string WriteStaleServer(Server server) =>
        $"server {server.Name}-stale {server.Address} backup track running/{server.Name} "
        + "on-marked-down shutdown-sessions";

    private static string WriteRunningServer(Server server) =>
        $"server {server.Name} {server.Address} {server.HealthCheck} fall 3";

    private sealed record Server(string Name, string Address, string HealthCheck);
}

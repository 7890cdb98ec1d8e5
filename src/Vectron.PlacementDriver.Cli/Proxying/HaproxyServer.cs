namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>A node as a server line of HAProxy's configuration names it.</summary>
/// <param name="Name">The server's name.</param>
/// <param name="Address">The address, and the options that keep it up to date.</param>
/// <param name="HealthCheck">The options of the health check.</param>
/// <param name="ConnectionOptions">The options of the clients' connections, after a space; empty without TLS.</param>
internal sealed record HaproxyServer(string Name, string Address, string HealthCheck, string ConnectionOptions)
{
    // allow-dup-ip is needed because a node's ready and stale roles have the same address in one backend.
    private const string ResolverOptions = " resolvers dns resolve-prefer ipv4 resolve-opts allow-dup-ip";

    /// <summary>Lists the servers in the order in which HAProxy tries them.</summary>
    public static List<HaproxyServer> List(IReadOnlyList<ProxyTarget> targets, ProxyOptions options)
    {
        var servers = new List<HaproxyServer>();
        foreach (var target in targets)
        {
            servers.Add(Create($"pd{target.NodeId}", target, followsDns: target.HasDnsName, options));
        }

        // HAProxy uses hosts files and search domains only at its start. A node whose name needs them also appears as
        // "pd1-fixed", again in all its roles, which keeps the IP address from the start.
        foreach (var target in targets.Where(target => target.IsUnknownToDns))
        {
            servers.Add(Create($"pd{target.NodeId}-fixed", target, followsDns: false, options));
        }

        return servers;
    }

    private static HaproxyServer Create(string name, ProxyTarget target, bool followsDns, ProxyOptions options)
    {
        var dns = followsDns ? ResolverOptions : "";

        // Health checks do not verify the nodes' certificates; the clients' connections do. Otherwise a new certificate
        // authority would make the checks fail, and HAProxy would close every connection.
        var checkTls = options.ChecksUseTls ? " check-ssl verify none" : "";
        var healthCheck = $"check port {target.HttpPort}{checkTls}";
        var address = $"{target.Host}:{target.GrpcPort}{dns}";
        if (options.TlsFiles is null)
        {
            return new HaproxyServer(name, address, healthCheck, ConnectionOptions: "");
        }

        return new HaproxyServer(
            name, GetFamilyPrefix(target) + address, healthCheck, $" verifyhost {target.CertificateName} tcp-ut 5s");
    }

    // tcp-ut needs the prefix. It restricts only the lookup at HAProxy's start; later ones accept either family.
    private static string GetFamilyPrefix(ProxyTarget target) => target switch
    {
        { HasDnsName: false } => "",
        { HasOnlyIPv6: true } => "ipv6@",
        _ => "ipv4@",
    };
}

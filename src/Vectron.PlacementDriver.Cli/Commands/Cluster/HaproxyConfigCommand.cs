using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Proxying;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>haproxy-config</c>: prints the configuration of a proxy that keeps workers and gateways on a working node.</summary>
internal static class HaproxyConfigCommand
{
    /// <summary>Builds the command. It works without a leader, so that a proxy can be set up during an outage.</summary>
    public static Command Build()
    {
        var options = new HaproxyConfigOptions();
        var command = new Command(
            "haproxy-config",
            "Prints a configuration of HAProxy, through which workers and gateways should dial the nodes");
        return options.AddTo(command).WithReport((session, cancellationToken) =>
            RunAsync(session, HttpPorts.Parse(session), options.GetProxyOptions(session), cancellationToken));
    }

    private static async Task<Report> RunAsync(
        Session session, int[] httpPorts, ProxyOptions proxy, CancellationToken cancellationToken)
    {
        var status = await session.FetchMembersAsync(cancellationToken);
        VersionGuard.CheckNodes(status);
        var targets = GetTargets(status, httpPorts);
        var caFile = GlobalOptions.GetSecurity(session.ParseResult)?.CaFile;
        targets = await CheckTargetsAsync(targets, cancellationToken);
        if (proxy.TlsFiles is not null)
        {
            WarnAboutTlsOptions(proxy.TlsFiles, proxy.ListenAddress);
            targets = await CheckCertificatesAsync(targets, caFile, cancellationToken);
        }

        var nodesUseTls = caFile is not null || proxy.TlsFiles is not null;
        proxy = proxy with { ChecksUseTls = nodesUseTls && proxy.Client == ProxyClient.Any };
        return new HaproxyConfigReport(HaproxyConfig.Write(targets, proxy));
    }

    private static async Task<ProxyTarget[]> CheckTargetsAsync(
        ProxyTarget[] targets, CancellationToken cancellationToken)
    {
        var checks = await Task.WhenAll(targets.Select(target => ProxyTargetCheck.RunAsync(target, cancellationToken)));
        foreach (var warning in checks.SelectMany(check => check.Warnings))
        {
            Warn(warning);
        }

        return [.. checks.Select(check => check.Target)];
    }

    private static async Task<ProxyTarget[]> CheckCertificatesAsync(
        ProxyTarget[] targets, string? caFile, CancellationToken cancellationToken)
    {
        // This is no error: before a running cluster changes to TLS, its proxies' new files must be ready.
        if (caFile is null)
        {
            var names = string.Join(", ", targets.Select(target => target.CertificateName).Distinct());
            Warn("without --ca, the nodes' certificates are not checked. The proxy works only once the nodes use TLS, "
                + $"each with its host as a DNS name in its certificate: {names}");
            return targets;
        }

        var checks = await Task.WhenAll(
            targets.Select(target => NodeCertificateCheck.RunAsync(target, caFile, cancellationToken)));
        foreach (var warning in checks.Select(check => check.Warning).OfType<string>())
        {
            Warn(warning);
        }

        return [.. checks.Select(check => check.Target)];
    }

    private static void WarnAboutTlsOptions(ProxyTlsFiles files, string listenAddress)
    {
        foreach (var path in new[] { files.Certificate, files.Ca }.Where(path => !path.StartsWith('/')))
        {
            Warn($"{path} is a relative path, so HAProxy looks for it in the folder in which it starts");
        }

        var listenHost = listenAddress[..listenAddress.LastIndexOf(':')];
        if (!ProxyTarget.IsLoopback(listenHost))
        {
            Warn($"whoever reaches {listenAddress} has the identity in {files.Certificate}");
        }
    }

    private static void Warn(string text) => CommandOutput.WriteNote($"warning: {text}");

    /// <summary>Pairs each member with its health port.</summary>
    /// <exception cref="UsageException">The ports do not fit the members.</exception>
    /// <exception cref="RefusedException">A member or its address is not known.</exception>
    internal static ProxyTarget[] GetTargets(GetClusterStatusResponse status, int[] httpPorts)
    {
        var members = status.GetMembers();
        if (members.Length == 0)
        {
            throw new RefusedException($"node {status.AnsweringNodeId} does not know the members yet: ask another node, or retry once the cluster has formed");
        }

        return [.. HttpPorts.Assign(members, httpPorts).Select(node => CreateTarget(node.Member, node.Port))];
    }

    private static ProxyTarget CreateTarget(NodeStatus member, int httpPort)
    {
        var (host, port) = ProxyTarget.TrySplit(member.GrpcAddress)
            ?? throw new RefusedException($"node {member.NodeId} has not announced a usable gRPC address: "
                + "retry a few seconds after it has started, or remove it");
        return new ProxyTarget(member.NodeId, host, port, httpPort);
    }
}

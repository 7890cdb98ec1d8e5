using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Finds listeners whose host name resolves to loopback, as a machine's own name does on Debian and Ubuntu. The node
/// starts anyway, because a local proxy may forward calls to it.
/// </summary>
internal sealed partial class LoopbackNameCheck(
    PlacementDriverOptions options, Func<string, IPAddress[]> resolve, ILogger logger)
{
    // Computed on first use, because it needs a DNS lookup for each member.
    private bool? isLocalCluster;

    /// <summary>
    /// Logs a warning for each listener whose name resolves to loopback. Returns the warning about the Raft listener;
    /// null if there is none.
    /// </summary>
    public string? Run()
    {
        _ = WarnIfNameIsLoopback(NodeSettings.GrpcAddr, options.GrpcListen);
        _ = WarnIfNameIsLoopback(NodeSettings.HttpAddr, options.HttpListen);
        return WarnIfNameIsLoopback(NodeSettings.RaftAddr, options.RaftListen);
    }

    private string? WarnIfNameIsLoopback(Setting setting, HostPort? address)
    {
        if (address is null)
        {
            return null;
        }

        // Such an address does what the operator expects: it names all interfaces, or loopback explicitly.
        if (address.IsWildcard || address.IsLoopback)
        {
            return null;
        }

        var loopback = FindLoopback(address);
        if (loopback is null)
        {
            return null;
        }

        // Nodes that share one machine use loopback on purpose.
        isLocalCluster ??= AreSeveralMembersAllOnLoopback();
        if (isLocalCluster.Value)
        {
            return null;
        }

        var problem = $"-{setting.Flag} {address} resolves to the loopback address {loopback}, which other machines "
            + $"cannot reach: set -{setting.Flag} 0.0.0.0:{address.Port}, or give {address.Host} its network address "
            + "in /etc/hosts, and restart the node";
        Log.ListensOnLoopback(logger, problem);
        return problem;
    }

    private bool AreSeveralMembersAllOnLoopback() =>
        options.InitialMembers.Length > 1
        && options.InitialMembers.All(member => FindLoopback(member.RaftAddress) is not null);

    // Returns null unless the host resolves to loopback addresses only.
    private IPAddress? FindLoopback(HostPort address)
    {
        try
        {
            var resolved = resolve(address.Host);
            return resolved.All(IPAddress.IsLoopback) ? resolved.FirstOrDefault() : null;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return null; // Listening and dialing report a name that cannot be resolved.
        }
    }

    private static partial class Log
    {
        [LoggerMessage(3007, LogLevel.Warning, "This node's {Problem}")]
        public static partial void ListensOnLoopback(ILogger logger, string problem);
    }
}

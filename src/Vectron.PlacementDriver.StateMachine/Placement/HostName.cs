using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// Tells which workers share a host, which is the lowest failure domain. It goes by the text of their raft addresses,
/// because the nodes might resolve a name differently.
/// </summary>
internal static class HostName
{
    /// <summary>Whether hosts are failure domains at this level.</summary>
    public static bool IsFailureDomain(int featureLevel) => featureLevel >= Level12.HostSpread;

    /// <summary>Returns a name that is equal for all workers on one host.</summary>
    public static string Of(Worker worker) => Read(worker).ToString().ToLowerInvariant();

    /// <summary>Whether two workers have the same host. This allocates nothing, so it suits scans.</summary>
    public static bool IsShared(Worker worker, Worker other) =>
        Read(worker).Equals(Read(other), StringComparison.OrdinalIgnoreCase);

    private static ReadOnlySpan<char> Read(Worker worker)
    {
        var address = worker.RaftAddress.AsSpan();
        var colon = address.LastIndexOf(':');
        var host = (colon < 0 ? address : address[..colon]).TrimEnd('.');
        return host is "127.0.0.1" or "[::1]" ? "localhost" : host;
    }
}

using Microsoft.Extensions.Primitives;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Readiness;

/// <summary>
/// Lets a health check name the node that it means, because another node may have got that node's IP address or port.
/// </summary>
/// <remarks>
/// The name is the advertised gRPC address. Unlike the cluster's random id, it outlasts a restore.
/// </remarks>
internal static class IntendedNode
{
    /// <summary>The query parameter of <c>/healthz</c> and <c>/readyz</c>.</summary>
    public const string Parameter = "node";

    /// <summary>The answer to a check that means another node. An anonymous caller may read it.</summary>
    public const string RefusalText = "not ready: another node answers here, with another advertised gRPC address";

    /// <summary>Whether a check names any node but this one.</summary>
    /// <param name="named">The values of <see cref="Parameter"/>; none if any node will do.</param>
    /// <param name="advertised">This node's advertised gRPC address.</param>
    public static bool IsOther(StringValues named, HostPort advertised) =>
        named.Any(address => !IsSame(address, advertised));

    // HAProxy's format strings cannot hold the brackets of an IPv6 address, so they are optional.
    private static bool IsSame(string? address, HostPort advertised) =>
        string.Equals(address, advertised.ToString(), StringComparison.OrdinalIgnoreCase)
        || string.Equals(address, $"{advertised.Host}:{advertised.Port}", StringComparison.OrdinalIgnoreCase);
}

using System.Globalization;
using Grpc.Core;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Writes and reads the request metadata that identifies the caller and the recipient by node id and incarnation.
/// </summary>
internal static class PeerMetadata
{
    private const string ClusterKey = "vectron-cluster";
    private const string FromKey = "vectron-from";
    private const string ToKey = "vectron-to";

    /// <summary>Writes the metadata.</summary>
    public static Metadata Write(PeerCaller caller) => new()
    {
        { ClusterKey, string.Create(CultureInfo.InvariantCulture, $"{caller.ClusterNumber}/{caller.ClusterUid}") },
        { FromKey, string.Create(CultureInfo.InvariantCulture, $"{caller.FromNodeId}/{caller.FromIncarnation:N}/{caller.MembersVersion}") },
        { ToKey, string.Create(CultureInfo.InvariantCulture, $"{caller.ToNodeId}/{caller.ToIncarnation:N}") },
    };

    /// <summary>Reads the metadata.</summary>
    /// <exception cref="RpcException">INVALID_ARGUMENT: the metadata is missing or malformed.</exception>
    public static PeerCaller Read(Metadata metadata)
    {
        var cluster = SplitValue(metadata, ClusterKey, 2);
        var from = SplitValue(metadata, FromKey, 3);
        var to = SplitValue(metadata, ToKey, 2);
        if (ulong.TryParse(cluster[0], NumberStyles.None, CultureInfo.InvariantCulture, out var clusterNumber)
            && TryParseNode(from, out var fromNode, out var fromIncarnation)
            && long.TryParse(from[2], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var membersVersion)
            && TryParseNode(to, out var toNode, out var toIncarnation))
        {
            return new PeerCaller(clusterNumber, cluster[1], fromNode, fromIncarnation, membersVersion, toNode, toIncarnation);
        }

        throw CreateInvalidMetadataError($"'{ClusterKey}', '{FromKey}' or '{ToKey}' is malformed");
    }

    private static string[] SplitValue(Metadata metadata, string key, int count)
    {
        var parts = metadata.GetValue(key)?.Split('/') ?? [];
        return parts.Length == count ? parts : throw CreateInvalidMetadataError($"'{key}' is missing or malformed");
    }

    private static bool TryParseNode(string[] parts, out ulong node, out Guid incarnation)
    {
        incarnation = default;
        return ulong.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out node)
            && Guid.TryParseExact(parts[1], "N", out incarnation);
    }

    private static RpcException CreateInvalidMetadataError(string problem) =>
        new(new Status(StatusCode.InvalidArgument, $"this is the peer port, and the call's metadata {problem}"));
}

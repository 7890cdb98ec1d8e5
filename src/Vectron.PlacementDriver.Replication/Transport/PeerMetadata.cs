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
        var cluster = SplitValue(metadata, ClusterKey, count: 2);
        var from = SplitValue(metadata, FromKey, count: 3);
        var to = SplitValue(metadata, ToKey, count: 2);
        return new PeerCaller(
            ClusterNumber: ParseUnsigned(cluster[0]),
            ClusterUid: cluster[1],
            FromNodeId: ParseUnsigned(from[0]),
            FromIncarnation: ParseIncarnation(from[1]),
            MembersVersion: ParseSigned(from[2]),
            ToNodeId: ParseUnsigned(to[0]),
            ToIncarnation: ParseIncarnation(to[1]));
    }

    private static string[] SplitValue(Metadata metadata, string key, int count)
    {
        var parts = metadata.GetValue(key)?.Split('/') ?? [];
        return parts.Length == count ? parts : throw CreateInvalidMetadataError($"'{key}' is missing or malformed");
    }

    private static ulong ParseUnsigned(string text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw CreateMalformedPartError();

    private static Guid ParseIncarnation(string text) =>
        Guid.TryParseExact(text, "N", out var incarnation) ? incarnation : throw CreateMalformedPartError();

    private static long ParseSigned(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw CreateMalformedPartError();

    private static RpcException CreateMalformedPartError() =>
        CreateInvalidMetadataError($"'{ClusterKey}', '{FromKey}' or '{ToKey}' is malformed");

    private static RpcException CreateInvalidMetadataError(string problem) =>
        new(new Status(StatusCode.InvalidArgument, $"this is the peer port, and the call's metadata {problem}"));
}

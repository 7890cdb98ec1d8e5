using System.Buffers.Binary;
using System.Text.Json.Serialization;
using DotNext.Net.Cluster;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Identifies a Raft member: a node together with the data directory that it had when it was admitted. A node that
/// loses its directory gets a new incarnation and counts as a different member. Member lists store these records as
/// JSON.
/// </summary>
/// <param name="NodeId">The node's id, at least 1.</param>
/// <param name="Incarnation">A random id, created with the data directory and stored in it.</param>
/// <param name="Address">The address at which other nodes reach this node.</param>
internal sealed record PeerIdentity(ulong NodeId, Guid Incarnation, PeerAddress Address)
{
    private const int GuidSize = 16;

    /// <summary>
    /// The member's id in DotNext. It excludes the address, so that a member keeps its id when its address changes.
    /// </summary>
    [JsonIgnore]
    public ClusterMemberId MemberId => ToMemberId(NodeId, Incarnation);

    /// <summary>Builds DotNext's member id from a node id and an incarnation.</summary>
    public static ClusterMemberId ToMemberId(ulong nodeId, Guid incarnation)
    {
        Span<byte> bytes = stackalloc byte[ClusterMemberId.Size];
        bytes.Clear();
        _ = incarnation.TryWriteBytes(bytes);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[GuidSize..], nodeId);
        return new ClusterMemberId(bytes);
    }

    /// <summary>Whether a text has the form in which nodes send an incarnation: 32 hex digits.</summary>
    public static bool IsValidIncarnation(string text) => Guid.TryParseExact(text, "N", out _);

    /// <inheritdoc />
    public override string ToString() => $"node {NodeId} ({Incarnation:N}) at {Address}";
}

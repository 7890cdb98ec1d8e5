using System.Collections.Immutable;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>What this node tells its peers about itself, and how it connects to them.</summary>
/// <remarks>LocalPeer.Addresses.cs keeps track of the other members' addresses.</remarks>
internal sealed partial class LocalPeer(
    ReplicationOptions options, DataDirectory directory, MemberListStore members, ChecksumGuard checksums)
{
    /// <summary>The version of the peer protocol that this program implements.</summary>
    public const uint ProtocolVersion = 1;

    /// <summary>This node's id, incarnation and address.</summary>
    public PeerIdentity Identity { get; } = new(options.NodeId, directory.Identity.Incarnation, options.Address);

    /// <summary>
    /// A random id of this process. It distinguishes two processes that run on copies of the same data directory.
    /// </summary>
    public string RunId { get; } = Guid.NewGuid().ToString("N");

    /// <summary>
    /// The message for the operator if this process runs on a copy of a running node's data directory, and therefore
    /// stays out of Raft. Otherwise null.
    /// </summary>
    public string? CopiedDirectoryReason { get; set; }

    /// <summary>
    /// Whether this process knows that no lost state has used the next shard ids. It learns that by founding the
    /// cluster, by skipping ids, or from its leader. This is never stored, so a restart of all nodes loses it.
    /// </summary>
    public bool HasUnusedShardIds
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Checks the messages that this node receives from its peers.</summary>
    public ChecksumGuard Checksums => checksums;

    /// <summary>The cluster's number.</summary>
    public ulong ClusterNumber => directory.Identity.ClusterNumber;

    /// <summary>The cluster's random id; empty until this node has learned it.</summary>
    public string ClusterUid => directory.BoundClusterUid ?? string.Empty;

    /// <summary>
    /// The data directories of stopped nodes that lie next to this node's, such as "node-1 and node-3". They suggest
    /// that volumes were swapped. Empty unless this node's data directory is new.
    /// </summary>
    public string UnusedSiblingDirectories => directory.UnusedSiblingNames;

    /// <summary>The members as this node knows them.</summary>
    public MemberConfiguration Members => members.Current;

    /// <summary>Whether this node is one of the members, with its current incarnation.</summary>
    public bool IsAdmitted => members.Current.Find(Identity.NodeId)?.Incarnation == Identity.Incarnation;

    /// <summary>
    /// This node's address in the member list, if it differs from the configured address. Null if they match or this
    /// node is not a member.
    /// </summary>
    public PeerAddress? FormerAddress
    {
        get
        {
            if (!IsAdmitted)
            {
                return null;
            }

            var listedAddress = members.Current.Find(Identity.NodeId)?.Address;
            return listedAddress == Identity.Address ? null : listedAddress;
        }
    }

    /// <summary>
    /// Why peers cannot reach this node's listener; usually empty. It is appended to messages about peers that do not
    /// answer, so it begins with the full stop that ends such a message.
    /// </summary>
    public string ListenerHint => options.ListenerProblem is { } problem ? $". This node's {problem}" : "";

    /// <summary>The initial members in a canonical form, for comparison.</summary>
    public string InitialMembers { get; } = string.Join(',', options.InitialMembers.OrderBy(member => member.NodeId));

    /// <summary>The ids of the initial members.</summary>
    public ImmutableSortedSet<ulong> InitialMemberIds { get; } = [.. options.InitialMembers.Select(member => member.NodeId)];

    /// <summary>Opens a connection to a node.</summary>
    public GrpcChannel Connect(ulong nodeId, PeerAddress address, ConnectionProgress progress) =>
        PeerConnection.Open(nodeId, address, options.Timings, options.ConfigureTls, options.ConnectCallback, progress);

    /// <summary>Identifies the caller (this node) and the recipient of a call to a peer.</summary>
    public PeerCaller CreateCallerFor(PeerIdentity peer) => new(
        ClusterNumber,
        ClusterUid,
        FromNodeId: Identity.NodeId,
        FromIncarnation: Identity.Incarnation,
        MembersVersion: members.Current.Version,
        ToNodeId: peer.NodeId,
        ToIncarnation: peer.Incarnation);

    /// <summary>Builds the identity that this node sends in Hello calls.</summary>
    /// <param name="isEmpty">Whether this node has never stored a vote or an entry.</param>
    public NodeIdentity CreateNodeIdentity(bool isEmpty) => new()
    {
        ClusterNumber = ClusterNumber,
        ClusterUid = ClusterUid,
        NodeId = Identity.NodeId,
        Incarnation = Identity.Incarnation.ToString("N"),
        Empty = isEmpty,
        Version = options.Version,
        MinProtocol = ProtocolVersion,
        MaxProtocol = ProtocolVersion,
        RaftAddress = Identity.Address.ToString(),
        GrpcAddress = options.GrpcAddress,
        InitialMembers = InitialMembers,
        MaxFeatureLevel = (uint)options.MaxFeatureLevel,
        RunId = RunId,
    };
}

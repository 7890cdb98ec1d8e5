using System.Collections.Immutable;
using System.Net;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// The settings that a node needs to join a cluster. The server validates them when it reads its settings.
/// </summary>
public sealed record ReplicationOptions
{
    /// <summary>This node's id, at least 1. It must be one of the <see cref="InitialMembers"/>.</summary>
    public required ulong NodeId { get; init; }

    /// <summary>The cluster's number, chosen by the operator; at least 1.</summary>
    public required ulong ClusterNumber { get; init; }

    /// <summary>
    /// One, three or five nodes, including this one. After the node's first start, the members come from the log, and
    /// this list only says where to look for one that has moved.
    /// </summary>
    public required ImmutableArray<InitialMember> InitialMembers { get; init; }

    /// <summary>The parent folder of this node's own folder, which is named <c>node-&lt;id&gt;</c>.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Whether the node may start on a volume whose file locks do not work.</summary>
    public bool AllowsUnlockedDirectory { get; init; }

    /// <summary>The host:port at which clients reach this node, sent to its peers; may be empty.</summary>
    public string GrpcAddress { get; init; } = string.Empty;

    /// <summary>
    /// Why other machines cannot reach this node's Raft listener; null if no problem is known. The text begins with the
    /// name of the command-line flag that causes the problem.
    /// </summary>
    public string? ListenerProblem { get; init; }

    /// <summary>The version of the program, sent to this node's peers.</summary>
    public string Version { get; init; } = string.Empty;

    /// <summary>
    /// The highest feature level that this node supports, from <see cref="FeatureLevels.OldestServed"/> to
    /// <see cref="FeatureLevels.Newest"/>.
    /// </summary>
    public int MaxFeatureLevel { get; init; } = FeatureLevels.Newest;

    /// <summary>The settings of a new cluster, if this node founds it.</summary>
    public ClusterSettings FirstSettings { get; init; } = ClusterSettings.OfNewCluster;

    /// <summary>Whether this node, as the leader, has shard ids skipped after a restart of all nodes.</summary>
    public bool SkipsIdsAfterRestarts { get; init; } = true;

    /// <summary>Timeouts and intervals for communication between nodes.</summary>
    public RaftTimings Timings { get; init; } = new();

    /// <summary>
    /// The number of log entries between snapshots, at least 1. It must be well above the number of entries that arrive
    /// during a snapshot transfer.
    /// </summary>
    public long SnapshotInterval { get; init; } = 20_000;

    /// <summary>The maximum number of queued writes on this node; at least 1.</summary>
    public int MaxQueue { get; init; } = 10_000;

    /// <summary>
    /// Configures TLS on a handler, so that its connections accept only the node with the given id; null for plain text.
    /// </summary>
    public Action<SocketsHttpHandler, ulong>? ConfigureTls { get; init; }

    /// <summary>Returns the expiry time of this node's current certificate; null if TLS is not used.</summary>
    public Func<DateTimeOffset>? GetCertificateExpiry { get; init; }

    /// <summary>Optional. Returns this node's <see cref="MemberReport.ExpiringAuthority"/>.</summary>
    public Func<string>? GetExpiringAuthority { get; init; }

    /// <summary>Optional. Returns the advertised host if this node's certificate lacks it; otherwise null.</summary>
    public Func<string?>? FindHostMissingFromCertificate { get; init; }

    /// <summary>Optional. Lists the credentials that this node knows.</summary>
    public Func<ListCallersRequest, ListCallersResponse>? ListCallers { get; init; }

    /// <summary>Optional. Returns this node's <see cref="MemberReport.ClientCertificates"/>.</summary>
    public Func<ImmutableArray<ClientCertificateUse>>? GetClientCertificates { get; init; }

    /// <summary>Optional. Returns this node's <see cref="MemberReport.ClientRefusals"/>.</summary>
    public Func<ImmutableArray<ClientRefusal>>? GetClientRefusals { get; init; }

    /// <summary>Optional. Returns this node's <see cref="MemberReport.LimitRefusals"/>.</summary>
    public Func<ImmutableArray<LimitRefusal>>? GetLimitRefusals { get; init; }

    /// <summary>This node's <see cref="MemberReport.DoubtfulSettings"/>.</summary>
    public ImmutableArray<NodeRisk> DoubtfulSettings { get; init; } = [];

    /// <summary>Optional. Returns this node's <see cref="MemberReport.BackupFolderRisk"/>.</summary>
    public Func<NodeRisk?>? GetBackupFolderRisk { get; init; }

    /// <summary>Optional. Returns how many calls this node has answered slowly or shed since its start.</summary>
    public Func<long>? GetLateCallCount { get; init; }

    /// <summary>Optional. Describes who has recently caused the most work on this node, heaviest first.</summary>
    public Func<IReadOnlyList<string>>? DescribeHeaviestCallers { get; init; }

    /// <summary>Optional. Returns recent problems on this node that an operator has to fix.</summary>
    public Func<ImmutableArray<string>>? GetOperatorNotices { get; init; }

    /// <summary>Optional. Adds a problem to those that <see cref="GetOperatorNotices"/> returns.</summary>
    public Action<string>? AddOperatorNotice { get; init; }

    /// <summary>How often the leader compares the nodes' states.</summary>
    internal TimeSpan StateComparisonInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The largest snapshot in bytes that this node accepts from a peer.</summary>
    internal long MaxSnapshotBytes { get; init; } = 4L << 30;

    /// <summary>
    /// Lets a test slow down the disk. If set, it is called before each synchronous write to the log.
    /// </summary>
    internal Action? BeforeLogWrite { get; init; }

    /// <summary>Opens a connection to a peer, so that a test can replace the network; null for TCP.</summary>
    internal Func<DnsEndPoint, CancellationToken, ValueTask<Stream>>? ConnectCallback { get; init; }

    /// <summary>This node's address, taken from the initial members.</summary>
    /// <exception cref="InvalidOperationException">The node is not among them.</exception>
    internal PeerAddress Address => InitialMembers.FirstOrDefault(member => member.NodeId == NodeId)?.Address
        ?? throw new InvalidOperationException($"node {NodeId} is not among its initial members");

    /// <summary>Throws if the cluster size is unsupported or the initial members are inconsistent.</summary>
    /// <exception cref="ArgumentException">The initial members are invalid; the message says why.</exception>
    internal void ValidateInitialMembers()
    {
        var ids = InitialMembers.Select(member => member.NodeId).ToHashSet();
        var addresses = InitialMembers.Select(member => member.Address).ToHashSet();
        var hasDuplicates = ids.Count != InitialMembers.Length || addresses.Count != InitialMembers.Length;
        var lacksThisNode = !ids.Contains(NodeId);
        var hasInvalidId = ids.Contains(0);
        if (hasDuplicates || lacksThisNode || hasInvalidId)
        {
            var members = string.Join(',', InitialMembers);
            throw new ArgumentException(
                $"initial members {members} must list each node and address only once, and must include node {NodeId}");
        }

        if (ids.Count is not (1 or 3 or 5))
        {
            throw new ArgumentException(
                $"a cluster must start with one, three or five nodes, not {ids.Count}: an even number of nodes tolerates no more failures than the odd number below it");
        }
    }
}

using System.Collections.Immutable;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Builds the response to GetClusterStatus. The page and the metrics take their health from it too.</summary>
internal static class ClusterDescription
{
    /// <summary>Describes the cluster as this node sees it.</summary>
    /// <param name="state">The state and its health.</param>
    /// <param name="localNode">The status of this node.</param>
    /// <param name="members">What each member reported.</param>
    public static GetClusterStatusResponse Of(
        EvaluatedState state, RaftNodeStatus localNode, ImmutableArray<MemberReport> members)
    {
        var snapshot = state.Snapshot;
        var response = DescribeStateAndNodes(snapshot, localNode, members);
        response.Counts = GetCounts(state);
        response.Sizes = GetSizes(state);
        response.Health = HealthDescription.Of(state.Report);
        response.Health.Zones.AddRange(state.ZoneLosses
            .Select(loss => new ZoneExposure { Zone = loss.Zone, StoppedShards = loss.StoppedShardCount }));

        // Add the findings about the driver's own nodes, and the verdict on the whole cluster.
        response.Health.NodeFindings.AddRange(MemoryUse.Find(snapshot, members)?.Check(snapshot) ?? []);
        ClusterVerdict.Complete(response, state.AddressFindings, isServing: localNode.WaitingFor.Length == 0);
        RefusedWorkers.RelateFindings(response, snapshot);
        MarkIfSecondCluster(response, localNode);
        return response;
    }

    /// <summary>Describes the cluster without the counts and the health, and so reads no shard.</summary>
    public static GetClusterStatusResponse WithoutHealth(
        PlacementSnapshot snapshot, RaftNodeStatus localNode, ImmutableArray<MemberReport> members)
    {
        var response = DescribeStateAndNodes(snapshot, localNode, members);
        MarkIfSecondCluster(response, localNode);
        return response;
    }

    private static GetClusterStatusResponse DescribeStateAndNodes(
        PlacementSnapshot snapshot, RaftNodeStatus localNode, ImmutableArray<MemberReport> members)
    {
        var response = new GetClusterStatusResponse
        {
            ClusterNumber = snapshot.Identity?.Number ?? 0,
            ClusterUid = snapshot.Identity?.Uid ?? "",
            Revision = snapshot.Revision,
            AppliedIndex = snapshot.AppliedIndex,
            ClockUnixMs = snapshot.ClockUnixMs,
            AssignmentsEpoch = snapshot.AssignmentsEpoch,
            AnsweringNodeId = localNode.NodeId,
            LeaderNodeId = localNode.LeaderNodeId,
            FeatureLevel = (uint)snapshot.FeatureLevel,
            NewestFeatureLevel = FeatureLevels.Newest,
            Frozen = LostState.DescribeFreeze(snapshot),
        };
        response.Nodes.AddRange(DescribeNodes(snapshot, members).OrderBy(node => node.NodeId));

        var self = response.Nodes.FirstOrDefault(node => node.NodeId == localNode.NodeId);
        if (self is not null && self.HasAnswered())
        {
            // This node's report may date from before an election, so use its current reason for not serving.
            self.WaitingFor = localNode.WaitingFor;
        }

        return response;
    }

    private static void MarkIfSecondCluster(GetClusterStatusResponse response, RaftNodeStatus localNode)
    {
        if (localNode.IsSecondCluster)
        {
            // The node leads its own cluster, but callers must not take it for their leader.
            response.LeaderNodeId = 0;
            response.Health ??= new ClusterHealth();
            SecondCluster.ReplaceFindings(response, SecondCluster.Describe(localNode.NodeId));
        }
    }

    private static ClusterCounts GetCounts(EvaluatedState state) => new()
    {
        Workers = state.Snapshot.Workers.Count,
        HealthyWorkers = state.Summary.HealthyWorkerCount,
        Collections = state.Snapshot.Collections.Count,
        Shards = state.Report.ShardCount,
        LeaderlessShards = state.Report.LeaderlessShardCount,
        UnderReplicatedShards = state.Report.UnderReplicatedShardCount,
        RetiringShards = state.Summary.RetiringShardCount,
        ImpairedWorkers = state.Report.CountOf(WorkerHealth.Impaired),
        DoubtfulShards = state.Report.SuspectShardCount,
    };

    private static ClusterSizes GetSizes(EvaluatedState state)
    {
        var disk = FullestDisk.Find(state.Snapshot);
        var sizes = new ClusterSizes
        {
            UnreportedShards = state.Sizes.UnreportedShardCount,
            FullestDiskWorkerId = disk?.WorkerId ?? 0,
            FullestDiskMilliPercent = disk?.MilliPercent ?? 0,
        };
        if (state.Sizes.Total is { } total)
        {
            sizes.Vectors = total.Vectors;
            sizes.Bytes = total.Bytes;
        }

        return sizes;
    }

    private static List<NodeStatus> DescribeNodes(PlacementSnapshot snapshot, ImmutableArray<MemberReport> members)
    {
        var nodes = members.Select(member => DescribeMember(member, snapshot)).ToList();
        foreach (var peer in snapshot.Peers.Values)
        {
            var isMember = members.Any(member => member.NodeId == peer.NodeId);
            if (!isMember)
            {
                nodes.Add(new NodeStatus
                {
                    NodeId = peer.NodeId,
                    GrpcAddress = peer.GrpcAddress,
                    RaftAddress = peer.RaftAddress,
                    Incarnation = peer.Incarnation,
                    Version = peer.Version,
                    Problem = "is not a member",
                });
            }
        }

        return nodes;
    }

    private static NodeStatus DescribeMember(MemberReport member, PlacementSnapshot snapshot)
    {
        var node = new NodeStatus
        {
            NodeId = member.NodeId,
            GrpcAddress = snapshot.Peers.GetValueOrDefault(member.NodeId)?.GrpcAddress ?? "",
            RaftAddress = member.RaftAddress,
            Incarnation = member.Incarnation,
            Member = true,
            Problem = member.Problem,
            Version = member.Version,
            SnapshotIndex = member.SnapshotIndex,
            ClockOffsetMs = (long)member.ClockOffset.TotalMilliseconds,
            RoundTripUs = (long)member.RoundTrip.TotalMicroseconds,
            DiskFreeBytes = member.DiskFreeBytes,
            DiskTotalBytes = member.DiskTotalBytes,
            CertificateEndUnixMs = member.CertificateExpiryUnixMs,
            ExpiringAuthority = member.ExpiringAuthority,
            SlowDisk = member.SlowDiskWarning,
            HostMissingFromCertificate = member.HostMissingFromCertificate,
            ClientCertificates = { member.ClientCertificates },
            ClientRefusals = { member.ClientRefusals },
            LimitRefusals = { member.LimitRefusals },
            DoubtfulSettings = { member.DoubtfulSettings },
            BackupFolderRisk = member.BackupFolderRisk,
            LastDiskTotalBytes = member.LastDiskTotalBytes,
            Overload = member.Overload,
            CallFailure = member.CallFailure,
            TlsMismatch = member.HasTlsMismatch,
            MaxFeatureLevel = (uint)member.MaxFeatureLevel,
            ProblemKind = member.ProblemKind switch
            {
                MemberProblem.Silent => NodeProblem.Silent,
                // The node is running with a different data directory than the one that was admitted.
                MemberProblem.OtherDirectory => NodeProblem.OtherDirectory,
                MemberProblem.Certificate => NodeProblem.Certificate,
                MemberProblem.SecondCluster => NodeProblem.SecondCluster,
                _ => NodeProblem.Unspecified,
            },
            Notices = { member.Notices },
        };
        if (member.LastDiskFreeBytes is { } lastDiskFreeBytes)
        {
            node.LastDiskFreeBytes = lastDiskFreeBytes;
        }

        if (member.Status is { } status)
        {
            node.Role = RoleName.Of(status.Role);
            node.Term = status.Term;
            node.LastIndex = status.LastIndex;
            node.CommitIndex = status.CommitIndex;
            node.AppliedIndex = status.AppliedIndex;
            node.WaitingFor = status.WaitingFor;
        }

        return node;
    }
}

using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>Gives this node's answer to the <see cref="MemberSurvey"/> of any node.</summary>
internal sealed class NodeDescriber(
    RaftNode node, StatusReporter status, UnreachableLeaderMonitor unreachableLeader, ReplicationOptions options,
    TimeProvider time, ILogger logger)
{
    private readonly Volume disk = new(options.DataDirectory);
    private readonly long heapLimitBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
    private readonly ThreadPoolProbe threadPool = new(options.Timings.SlowWriteThreshold, time);
    private readonly OverloadMonitor overload =
        new(ResourceUsage.Measure, time, logger, options.DescribeHeaviestCallers);

    /// <summary>Builds this node's status response.</summary>
    public DescribeResponse DescribeThisNode()
    {
        var localStatus = status.GetStatus();
        var response = new DescribeResponse
        {
            Version = options.Version,
            Role = localStatus.Role.ToString(),
            Term = localStatus.Term,
            LeaderNodeId = localStatus.LeaderNodeId,
            LastIndex = localStatus.LastIndex,
            CommitIndex = localStatus.CommitIndex,
            AppliedIndex = localStatus.AppliedIndex,
            SnapshotIndex = node.SnapshotIndex,
            WaitingFor = localStatus.WaitingFor,
            UnixMs = time.GetUtcNow().ToUnixTimeMilliseconds(),
            DiskFreeBytes = disk.FreeBytes,
            DiskTotalBytes = disk.TotalBytes,
            HeapLimitBytes = heapLimitBytes,
            MaxFeatureLevel = (uint)options.MaxFeatureLevel,
            SlowDisk = node.Disk.SlowWritesMessage,
            WantsNewLeader = unreachableLeader.WantsNewLeader,
            ExpiringAuthority = options.GetExpiringAuthority?.Invoke() ?? "",
            HostMissingFromCertificate = options.FindHostMissingFromCertificate?.Invoke() ?? "",
            ClientCertificates = { options.GetClientCertificates?.Invoke() ?? [] },
            ClientRefusals = { options.GetClientRefusals?.Invoke() ?? [] },
            LimitRefusals = { options.GetLimitRefusals?.Invoke() ?? [] },
            DoubtfulSettings = { options.DoubtfulSettings },
            BackupFolderRisk = options.GetBackupFolderRisk?.Invoke(),
            Overload = CheckOverload(),
        };
        if (options.GetCertificateExpiry is not null)
        {
            response.CertificateEndUnixMs = options.GetCertificateExpiry().ToUnixTimeMilliseconds();
        }

        if (options.GetOperatorNotices is not null)
        {
            response.Notices.AddRange(options.GetOperatorNotices());
        }

        return response;
    }

    // Every node surveys itself every few seconds, so this check needs no timer.
    private NodeOverload? CheckOverload()
    {
        threadPool.ProbeIfBusy();
        var lateCallCount = options.GetLateCallCount?.Invoke() ?? 0;
        return overload.Check(lateCallCount + threadPool.LateCount + node.Disk.InterruptedWriteCount);
    }
}

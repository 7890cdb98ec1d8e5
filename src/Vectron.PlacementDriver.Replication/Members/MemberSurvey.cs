using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>Asks all members for their status in parallel, and answers when another node asks.</summary>
internal sealed class MemberSurvey(RaftNode node, StatusReporter status, ReplicationOptions options, TimeProvider time)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    private readonly DriveInfo disk = new(Path.GetFullPath(options.DataDirectory));

    /// <summary>Returns every member's report, ordered by node id; takes a second at most.</summary>
    public async Task<ImmutableArray<MemberReport>> AskAllAsync(CancellationToken cancellationToken)
    {
        var reports = await Task.WhenAll(node.Local.Members.Sorted.Select(member => AskAsync(member, cancellationToken)));
        return [.. reports.OrderBy(report => report.NodeId)];
    }

    /// <summary>This node's own answer.</summary>
    public DescribeResponse Describe()
    {
        var localStatus = status.Describe();
        return new DescribeResponse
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
            DiskFreeBytes = disk.AvailableFreeSpace,
            DiskTotalBytes = disk.TotalSize,
            CertificateEndUnixMs = options.CertificateEnd?.Invoke().ToUnixTimeMilliseconds() ?? 0,
            MaxFeatureLevel = (uint)options.MaxFeatureLevel,
            SlowDisk = node.Disk.SlowWritesMessage,
            Notices = { options.Notices?.Invoke() ?? [] },
        };
    }

    private async Task<MemberReport> AskAsync(PeerIdentity member, CancellationToken cancellationToken)
    {
        var report = new MemberReport(member.NodeId, member.Address.ToString(), member.Incarnation.ToString("N"));
        if (member.MemberId == node.Local.Identity.MemberId)
        {
            return WithAnswer(report, Describe(), time.GetUtcNow(), TimeSpan.Zero);
        }

        if (node.Engine.Members.FirstOrDefault(known => known.Identity == member)?.Channel is not { } channel)
        {
            return report with { Problem = "this node has no connection to it yet", ProblemKind = MemberProblem.Silent };
        }

        try
        {
            var sentAt = time.GetTimestamp();
            var answer = await channel.DescribeAsync(AnswerTimeout, cancellationToken);
            var roundTrip = time.GetElapsedTime(sentAt);
            return WithAnswer(report, answer, time.GetUtcNow() - (roundTrip / 2), roundTrip);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return report with { Problem = Describe(failure), ProblemKind = KindOf(failure) };
        }
    }

    /// <summary>Explains why a member did not answer.</summary>
    internal static string Describe(RpcException failure) => UnsentCall.IsUnknownHost(failure)
        ? "its host name cannot be resolved"
        : UnsentCall.FindCertificateRejection(failure)
            ?? (failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded ? "does not answer" : failure.Status.Detail);

    private static MemberProblem KindOf(RpcException failure) =>
        UnsentCall.FindCertificateRejection(failure) is not null ? MemberProblem.Certificate
        : CallGuard.IsDirectoryMismatch(failure) ? MemberProblem.OtherDirectory
        : MemberProblem.Silent;

    private static MemberReport WithAnswer(MemberReport report, DescribeResponse answer, DateTimeOffset answeredAt, TimeSpan roundTrip) =>
        report with
        {
            Version = answer.Version,
            Status = new RaftNodeStatus(
                report.NodeId,
                Enum.TryParse<RaftRole>(answer.Role, out var role) ? role : RaftRole.Stopped,
                answer.Term,
                answer.LeaderNodeId,
                answer.LastIndex,
                answer.CommitIndex,
                answer.AppliedIndex,
                answer.WaitingFor),
            SnapshotIndex = answer.SnapshotIndex,
            ClockOffset = TimeSpan.FromMilliseconds(answer.UnixMs - answeredAt.ToUnixTimeMilliseconds()),
            RoundTrip = roundTrip,
            DiskFreeBytes = answer.DiskFreeBytes,
            DiskTotalBytes = answer.DiskTotalBytes,
            CertificateEndUnixMs = answer.CertificateEndUnixMs,
            MaxFeatureLevel = Math.Max(FeatureLevels.First, (int)answer.MaxFeatureLevel),
            SlowDisk = answer.SlowDisk,
            Notices = [.. answer.Notices],
        };
}

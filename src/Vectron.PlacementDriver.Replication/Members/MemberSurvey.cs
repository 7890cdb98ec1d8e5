using System.Collections.Concurrent;
using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Queries the status of all members in parallel. It also opens the connection for votes to each member that answers.
/// </summary>
internal sealed class MemberSurvey(RaftNode node, NodeDescriber describer, TimeProvider time)
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxOverloadAge = TimeSpan.FromMinutes(1);

    // By node id. A member's last answer may explain why it has stopped answering.
    private readonly ConcurrentDictionary<ulong, (DescribeResponse Response, long Timestamp)> lastAnswers = new();

    /// <summary>Returns every member's report, ordered by node id; takes a second at most.</summary>
    public async Task<ImmutableArray<MemberReport>> QueryAllAsync(CancellationToken cancellationToken)
    {
        var queries = node.Local.Members.SortedMembers.Select(member => QueryMemberAsync(member, cancellationToken));
        var reports = await Task.WhenAll(queries);
        return [.. reports.OrderBy(report => report.NodeId)];
    }

    private async Task<MemberReport> QueryMemberAsync(PeerIdentity member, CancellationToken cancellationToken)
    {
        var report = new MemberReport(member.NodeId, member.Address.ToString(), member.Incarnation.ToString("N"));
        if (member.MemberId == node.Local.Identity.MemberId)
        {
            var ownResponse = describer.DescribeThisNode();
            return WithResponse(report, ownResponse, respondedAt: time.GetUtcNow(), roundTrip: TimeSpan.Zero);
        }

        var peer = node.Engine.Members.FirstOrDefault(known => known.Identity.MemberId == member.MemberId);
        if (peer?.Channel is not { } channel)
        {
            return report with { Problem = "this node has no connection to it yet", ProblemKind = MemberProblem.Silent };
        }

        try
        {
            var startTimestamp = time.GetTimestamp();
            var response = await channel.DescribeAsync(ResponseTimeout, cancellationToken);
            var roundTrip = time.GetElapsedTime(startTimestamp);
            lastAnswers[member.NodeId] = (response, startTimestamp);

            // Open the connection for votes now, so that an election need not wait for it. This is done here because
            // the survey is the only regular contact between two followers.
            _ = channel.PrepareForElectionAsync();

            // Assume that the member answered halfway through the round trip.
            var respondedAt = time.GetUtcNow() - (roundTrip / 2);
            return WithResponse(report, response, respondedAt, roundTrip);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var lastDiskReport = FindLastDiskReport(member.NodeId);
            return report with
            {
                Problem = ExplainFailure(failure),
                ProblemKind = GetProblemKind(failure),
                CallFailure = PeerCallFailure.Classify(failure),
                LastDiskFreeBytes = lastDiskReport?.DiskFreeBytes,
                LastDiskTotalBytes = lastDiskReport?.DiskTotalBytes ?? 0,
                HasTlsMismatch = IsTlsMismatch(failure),
                Overload = failure.StatusCode == StatusCode.DeadlineExceeded ? FindRecentOverload(member.NodeId) : null,
            };
        }
    }

    // An overloaded member often answers too late. Its last answer then explains the silence.
    private NodeOverload? FindRecentOverload(ulong nodeId) =>
        lastAnswers.TryGetValue(nodeId, out var last) && time.GetElapsedTime(last.Timestamp) < MaxOverloadAge
            ? last.Response.Overload
            : null;

    private DescribeResponse? FindLastDiskReport(ulong nodeId) =>
        lastAnswers.TryGetValue(nodeId, out var last) && last.Response.DiskTotalBytes > 0 ? last.Response : null;

    /// <summary>Explains why a member did not answer.</summary>
    internal static string ExplainFailure(RpcException failure)
    {
        if (ConnectionErrors.IsServerPlainText(failure))
        {
            return "it runs without TLS, but the node that answered requires TLS";
        }

        if (ConnectionErrors.IsServerTlsOnly(failure))
        {
            return "it requires TLS, but the node that answered runs without TLS";
        }

        if (PeerCallFailure.FindCertificateRejection(failure) is { } rejection)
        {
            return rejection;
        }

        return PeerCallFailure.Classify(failure) switch
        {
            NodeCallFailure.UnknownHost =>
                ConnectionErrors.FindUnansweredLookup(failure) ?? "its host name cannot be resolved",
            NodeCallFailure.ConnectionRefused => "does not answer: the connection was refused",
            NodeCallFailure.NoRoute => "does not answer: there is no route to its host",
            NodeCallFailure.TimedOut =>
                $"does not answer: {PeerCallFailure.FindTimeout(failure) ?? "the call timed out"}",
            NodeCallFailure.Closed => "does not answer: it closed the connection",
            NodeCallFailure.CallerCertificate => $"it refuses the node that answered: {failure.Status.Detail}",
            NodeCallFailure.Unspecified when failure.StatusCode == StatusCode.Unavailable => "does not answer",
            _ => ConnectionErrors.GetPlainDetail(failure),
        };
    }

    /// <summary>Whether a call failed because only one of the two nodes uses TLS.</summary>
    internal static bool IsTlsMismatch(RpcException failure) =>
        ConnectionErrors.IsServerPlainText(failure) || ConnectionErrors.IsServerTlsOnly(failure);

    /// <summary>Classifies why a member did not answer.</summary>
    internal static MemberProblem GetProblemKind(RpcException failure)
    {
        if (PeerCallFailure.FindCertificateRejection(failure) is not null)
        {
            return MemberProblem.Certificate;
        }

        if (CallGuard.IsSecondCluster(failure))
        {
            return MemberProblem.SecondCluster;
        }

        return CallGuard.IsDirectoryMismatch(failure) ? MemberProblem.OtherDirectory : MemberProblem.Silent;
    }

    private static MemberReport WithResponse(MemberReport report, DescribeResponse response, DateTimeOffset respondedAt, TimeSpan roundTrip) =>
        report with
        {
            Version = response.Version,
            Status = new RaftNodeStatus(
                report.NodeId,
                ParseRole(response.Role),
                response.Term,
                response.LeaderNodeId,
                response.LastIndex,
                response.CommitIndex,
                response.AppliedIndex,
                response.WaitingFor),
            SnapshotIndex = response.SnapshotIndex,
            ClockOffset = TimeSpan.FromMilliseconds(response.UnixMs - respondedAt.ToUnixTimeMilliseconds()),
            RoundTrip = roundTrip,
            DiskFreeBytes = response.DiskFreeBytes,
            DiskTotalBytes = response.DiskTotalBytes,
            HeapLimitBytes = response.HeapLimitBytes,
            CertificateExpiryUnixMs = response.CertificateEndUnixMs,
            ExpiringAuthority = response.ExpiringAuthority,
            MaxFeatureLevel = (int)response.MaxFeatureLevel,
            SlowDiskWarning = response.SlowDisk,
            HostMissingFromCertificate = response.HostMissingFromCertificate,
            ClientCertificates = [.. response.ClientCertificates],
            ClientRefusals = [.. response.ClientRefusals],
            LimitRefusals = [.. response.LimitRefusals],
            DoubtfulSettings = [.. response.DoubtfulSettings],
            BackupFolderRisk = response.BackupFolderRisk,
            Overload = response.Overload,
            Notices = [.. response.Notices],
        };

    private static RaftRole ParseRole(string text) =>
        Enum.TryParse<RaftRole>(text, out var role) ? role : RaftRole.Stopped;
}

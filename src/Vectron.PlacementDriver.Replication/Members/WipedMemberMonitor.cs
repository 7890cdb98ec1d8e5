using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Runs on the leader and automatically readmits a member that came back with an empty data directory. All other
/// members must be serving, so that a majority still has every acknowledged write. The leader also waits for a while
/// first, in case the member's old disk still exists and has not been mounted yet.
/// </summary>
internal sealed class WipedMemberMonitor(
    RaftNode node, MemberSurvey survey, MemberAdministration administration, TimeProvider time, ILogger logger)
{
    // In a smaller cluster, the members that still have their data are not a majority.
    private const int MinClusterSize = 3;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ReadmissionDelay = TimeSpan.FromSeconds(20);

    // The wiped member that the previous check found, while its delay runs. Only CheckAsync changes this field.
    private PendingReadmission? pendingReadmission;

    /// <summary>Checks periodically for a member with an empty data directory, until this node stops.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(CheckInterval, time, cancellationToken);
                await CheckAsync(cancellationToken);
            }
            catch (OperationCanceledException)
            {
                // The node is stopping.
            }
#pragma warning disable CA1031 // A failed check is repeated later and must not stop the node's other work.
            catch (Exception failure)
#pragma warning restore CA1031
            {
                // Log that this check failed.
                ConsensusLog.WipedMemberNotLookedFor(logger, failure);
            }
        }
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        var wiped = node.IsLeader ? await FindWipedMemberAsync(cancellationToken) : null;
        if (wiped is null)
        {
            pendingReadmission = null;
            return;
        }

        if (pendingReadmission is null || !IsSameMemberAndTerm(pendingReadmission, wiped))
        {
            // The delay starts now.
            pendingReadmission = new PendingReadmission(wiped, time.GetTimestamp(), node.LeadershipTerm);
            ConsensusLog.MemberWiped(logger, wiped, (long)ReadmissionDelay.TotalSeconds);
            return;
        }

        if (time.GetElapsedTime(pendingReadmission.FirstSeenTimestamp) >= ReadmissionDelay)
        {
            pendingReadmission = null;
            var result = await administration.ReadmitAsync(wiped.NodeId, wiped.Incarnation, dryRun: false, cancellationToken);
            ConsensusLog.WipedMemberReadmitted(logger, result.Outcome, result.Message);
        }
    }

    private bool IsSameMemberAndTerm(PendingReadmission pending, PeerIdentity wiped) =>
        pending.Member == wiped && pending.Term == node.LeadershipTerm;

    // Checks whether exactly one member is not serving, and whether that member has a new, empty data directory. If so,
    // returns the member's new identity.
    private async Task<PeerIdentity?> FindWipedMemberAsync(CancellationToken cancellationToken)
    {
        var members = node.Local.Members;
        var reports = await survey.QueryAllAsync(cancellationToken);
        if (members.Count < MinClusterSize)
        {
            return null;
        }

        var notServing = reports.Where(report => !report.IsServing()).ToArray();
        if (notServing.Length != 1)
        {
            return null;
        }

        if (members.Find(notServing[0].NodeId) is not { } member)
        {
            return null;
        }

        try
        {
            return await FindNewIdentityAsync(member, cancellationToken);
        }
        catch (RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    private async Task<PeerIdentity?> FindNewIdentityAsync(PeerIdentity member, CancellationToken cancellationToken)
    {
        // "isEmpty" describes the sender, which is this leader.
        var hello = node.HelloClient;
        var response = await hello.SendHelloAsync(member.NodeId, member.Address, isEmpty: false, cancellationToken);
        var responder = response.Receiver;
        var isMemberWithoutData = hello.IsExpectedNode(responder, member.NodeId) && responder.Empty;
        if (!isMemberWithoutData)
        {
            return null;
        }

        if (!Guid.TryParseExact(responder.Incarnation, "N", out var incarnation))
        {
            return null;
        }

        var hasNewIncarnation = incarnation != member.Incarnation;
        return hasNewIncarnation ? member with { Incarnation = incarnation } : null;
    }

    private sealed record PendingReadmission(PeerIdentity Member, long FirstSeenTimestamp, long Term);
}

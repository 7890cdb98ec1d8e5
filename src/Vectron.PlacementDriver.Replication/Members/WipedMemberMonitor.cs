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
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ReadmissionDelay = TimeSpan.FromSeconds(20);

    private (PeerIdentity Member, long FirstSeenTimestamp, long Term)? pendingReadmission;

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

        // The delay starts anew unless the previous check found the same member in the same leadership term.
        if (pendingReadmission is not { } previous
            || previous.Member != wiped
            || previous.Term != node.LeadershipTerm)
        {
            pendingReadmission = (wiped, time.GetTimestamp(), node.LeadershipTerm);
            ConsensusLog.MemberWiped(logger, wiped, (long)ReadmissionDelay.TotalSeconds);
        }
        else if (time.GetElapsedTime(previous.FirstSeenTimestamp) >= ReadmissionDelay)
        {
            pendingReadmission = null;
            var result = await administration.ReadmitAsync(wiped.NodeId, wiped.Incarnation, dryRun: false, cancellationToken);
            ConsensusLog.WipedMemberReadmitted(logger, result.Outcome, result.Message);
        }
    }

    // Checks whether exactly one member is not serving, and whether that member has a new, empty data directory. If so,
    // returns the member's new identity.
    private async Task<PeerIdentity?> FindWipedMemberAsync(CancellationToken cancellationToken)
    {
        var members = node.Local.Members;
        var reports = await survey.QueryAllAsync(cancellationToken);

        // With fewer than three members, the members that still have their data are not a majority.
        if (members.Count < 3)
        {
            return null;
        }

        // A member serves if it has answered and reports nothing that it is waiting for.
        var notServing = reports.Where(report => report.Status is not { WaitingFor: "" }).ToArray();
        if (notServing.Length != 1 || members.Find(notServing[0].NodeId) is not { } member)
        {
            return null;
        }

        try
        {
            var responder = (await node.HelloClient.SendHelloAsync(member.NodeId, member.Address, isEmpty: false, cancellationToken)).Receiver;
            if (responder is not { Empty: true })
            {
                return null;
            }

            if (responder.NodeId != member.NodeId || responder.ClusterNumber != node.Local.ClusterNumber)
            {
                return null;
            }

            var hasNewIncarnation = Guid.TryParseExact(responder.Incarnation, "N", out var incarnation)
                && incarnation != member.Incarnation;
            return hasNewIncarnation ? member with { Incarnation = incarnation } : null;
        }
        catch (RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}

using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.History;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>On the leader: adds the loss and the return of the other nodes to the history.</summary>
internal sealed class MemberAnnouncement(IReplicationHost replication, MemberMonitor members, TimeProvider time)
    : IScheduledTask
{
    // A restart, or one late answer of a busy node, is no loss.
    private static readonly TimeSpan MinSilence = TimeSpan.FromSeconds(10);

    private readonly Dictionary<ulong, long> silentSince = [];

    // What this leader has found in the history, or has added to it.
    private readonly Dictionary<ulong, bool> isRecordedAsLost = [];

    public Command? GetNextCommand()
    {
        if (replication.Status is not { Role: RaftRole.Leader, WaitingFor: "" })
        {
            silentSince.Clear();
            isRecordedAsLost.Clear();
            return null;
        }

        return members.Reports.Select(FindNews).OfType<Command>()
            .FirstOrDefault(news => news.GetRequiredFeatureLevel() <= replication.Current.FeatureLevel);
    }

    public void OnProposalFailed() => isRecordedAsLost.Clear();

    private RecordMemberChange? FindNews(MemberReport report)
    {
        var (id, isSilent) = (report.NodeId, report.Status is null);
        _ = isSilent ? silentSince.TryAdd(id, time.GetTimestamp()) : silentSince.Remove(id);
        if (isSilent && time.GetElapsedTime(silentSince[id]) < MinSilence)
        {
            return null;
        }

        if (!isRecordedAsLost.TryGetValue(id, out var wasLost))
        {
            wasLost = RecordMemberChange.IsLostIn(replication.Current.History, id);
        }

        isRecordedAsLost[id] = isSilent;
        return wasLost == isSilent ? null : new(isSilent ? MemberChange.Lost : MemberChange.Returned, id);
    }
}

using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Advice;

/// <summary>
/// The members whose replicas of some shards are not live. Only a silent one can be brought back: the others run
/// already, or are retired, and a new worker may run at their address.
/// </summary>
internal sealed class MissingMembers
{
    private readonly IdSet silentIds = new();
    private readonly IdSet runningIds = new();

    // A worker that was retired because it named another disk gets its id back with the former one.
    private readonly SortedSet<ulong> idsWithFormerDisk = [];

    private bool hasRetired;

    public MissingMembers(PlacementSnapshot snapshot, IEnumerable<ulong> shardIds)
    {
        foreach (var id in shardIds)
        {
            foreach (var replica in snapshot.GetReplicas(snapshot.Shards[id]))
            {
                AddIfMissing(replica);
            }
        }
    }

    /// <summary>Whether every missing member has lost its disk.</summary>
    public bool AreAllRetired => hasRetired && silentIds.Count == 0 && runningIds.Count == 0;

    /// <summary>The workers that send no heartbeats, in ascending order.</summary>
    public IReadOnlyCollection<ulong> SilentIds => silentIds.ToAscending();

    /// <summary>Says how the shards can regain their majority, or what is left to do if they cannot.</summary>
    public string AdviseWithoutMajority()
    {
        if (!AreAllRetired)
        {
            return silentIds.Count > 0 ? AdviseReturn() : AdviseWait();
        }

        const string Reload = "too many disks are lost for a repair, so load the vectors into a new collection";
        return idsWithFormerDisk.Count == 0
            ? Reload
            : $"mount the former disk of {Wording.FormatWorkers(idsWithFormerDisk)} if it still exists. "
                + $"Otherwise {Reload}";
    }

    /// <summary>Says what to do about shards that need all of their live replicas for a majority.</summary>
    public AdviceText AdviseWithBareMajority()
    {
        if (silentIds.Count > 0)
        {
            return $"{AdviseReturn()} before you stop another";
        }

        return runningIds.Count > 0
            ? $"stop no other worker; {AdviseWait()}"
            : "stop no other worker until these shards have all their replicas; " + ShellCommand.Of("moves")
                + " shows the progress";
    }

    private void AddIfMissing(in Replica replica)
    {
        if (replica.IsLive)
        {
            return;
        }

        if (!replica.IsDiskLost)
        {
            (replica.Worker!.Healthy ? runningIds : silentIds).Add(replica.WorkerId);
            return;
        }

        hasRetired = true;
        if (replica.Worker is { DataIncarnation.Length: > 0 })
        {
            idsWithFormerDisk.Add(replica.WorkerId);
        }
    }

    private string AdviseReturn() =>
        hasRetired ? $"bring {Wording.FormatWorkers(SilentIds)} back" : "bring the missing workers back";

    private string AdviseWait()
    {
        var workers = Wording.FormatWorkers(runningIds.ToAscending());
        return runningIds.Count == 1
            ? $"wait until {workers} runs its shards, or look for the cause in its log"
            : $"wait until {workers} run their shards, or look for the cause in their logs";
    }
}

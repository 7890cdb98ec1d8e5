using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Reports the workers whose replicas cannot move, see <see cref="BasicWorkers"/>.</summary>
public static class ProtocolSentences
{
    /// <summary>Describes the workers that use the basic protocol; null when there are none.</summary>
    public static string? Of(PlacementSnapshot snapshot)
    {
        ulong[] workers = [.. snapshot.Workers.Values.Where(worker => worker is { IsBasic: true, IsSearchOnly: false, IsRetired: false }).Select(worker => worker.Id)];
        return workers.Length == 0
            ? null
            : $"Repairs, drains and balancing wait for the shards of {Wording.Workers(workers)}: their heartbeats name only shard leaders, so membership changes cannot be verified";
    }
}

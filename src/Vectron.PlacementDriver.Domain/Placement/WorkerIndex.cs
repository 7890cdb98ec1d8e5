using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>
/// Looks up workers in an array that is sorted by id. Ids are mostly consecutive, so a position can usually be computed
/// directly, which is faster than a tree lookup.
/// </summary>
internal readonly struct WorkerIndex(Worker[] workers)
{
    public Worker? Find(ulong id) => IndexOf(id) is >= 0 and var position ? workers[position] : null;

    /// <summary>The position of a worker; -1 when it is missing.</summary>
    public int IndexOf(ulong id)
    {
        if (workers.Length == 0 || id < workers[0].Id)
        {
            return -1;
        }

        var expectedPosition = id - workers[0].Id;
        if (expectedPosition < (ulong)workers.Length && workers[(int)expectedPosition].Id == id)
        {
            return (int)expectedPosition;
        }

        return Math.Max(-1, workers.AsSpan().BinarySearch(new WorkerById(id)));
    }

    private readonly struct WorkerById(ulong id) : IComparable<Worker>
    {
        public int CompareTo(Worker? other) => id.CompareTo(other!.Id);
    }
}

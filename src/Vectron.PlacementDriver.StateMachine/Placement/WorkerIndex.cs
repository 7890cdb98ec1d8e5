using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// Looks up workers in an array that is sorted by id. Ids are mostly consecutive, so a position can usually be computed
/// directly, which is faster than a tree lookup.
/// </summary>
internal readonly struct WorkerIndex(Worker[] workers)
{
    // Reading the ids from the workers would cost a cache miss for each step of a search.
    private readonly ulong[] ids = Array.ConvertAll(workers, worker => worker.Id);

    public Worker? Find(ulong id) => TryGetPosition(id, out var position) ? workers[position] : null;

    public bool Contains(ulong id) => IndexOf(id) >= 0;

    public bool TryGetPosition(ulong id, out int position)
    {
        position = IndexOf(id);
        return position >= 0;
    }

    /// <summary>The position of a worker; -1 when it is missing.</summary>
    public int IndexOf(ulong id)
    {
        if (ids.Length == 0 || id < ids[0])
        {
            return -1;
        }

        var expectedPosition = id - ids[0];
        if (expectedPosition < (ulong)ids.Length && ids[expectedPosition] == id)
        {
            return (int)expectedPosition;
        }

        var position = ids.AsSpan().BinarySearch(id);
        return position >= 0 ? position : -1;
    }
}

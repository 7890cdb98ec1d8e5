using Vectron.PlacementDriver.Planning.Pools;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A pool, as the page shows it. A figure is null if the workers do not report it.</summary>
/// <param name="Name">The pool's name.</param>
/// <param name="Workers">The number of its registered workers.</param>
/// <param name="Unregistered">The number of its other members.</param>
/// <param name="Collections">The number of its collections.</param>
/// <param name="Vectors">The vectors on its workers, once for each replica.</param>
/// <param name="Bytes">Their size.</param>
/// <param name="Free">The disk that is free below the high-water mark.</param>
/// <param name="HasRoom">Whether the others have room for the replicas of its fullest worker.</param>
internal sealed record PagePool(
    string Name, int Workers, int Unregistered, int Collections, long? Vectors, long? Bytes, long? Free, bool? HasRoom)
{
    /// <summary>Describes a pool.</summary>
    public static PagePool Of(PoolCapacity capacity) => new(
        capacity.Pool.Name,
        capacity.WorkerIds.Count(),
        capacity.Pool.UnregisteredAddresses.Count,
        capacity.Pool.Collections.Count,
        capacity.Size?.Vectors,
        capacity.Size?.Bytes,
        capacity.Disks?.FreeBytes,
        capacity.HasSpareRoom);
}

using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>A worker's failure domains, from the narrowest to the widest; empty means unknown.</summary>
public sealed record WorkerLocation(string Rack, string Zone, string Region)
{
    // The cache of Deduplicate, indexed by hash. It needs no lock: a hash collision or a race only overwrites an entry,
    // and Deduplicate still returns an equal location.
    private static readonly WorkerLocation?[] SharedInstances = new WorkerLocation?[4_096];

    /// <summary>
    /// Returns an equal instance that other workers probably use too. Plans and reports read the location of every
    /// replica, and separate instances would cost two cache misses each time.
    /// </summary>
    internal WorkerLocation Deduplicate()
    {
        var hash = (KeyHash.Of(Rack) * 31) + (KeyHash.Of(Zone) * 7) + KeyHash.Of(Region);
        var index = hash % (ulong)SharedInstances.Length;
        var shared = SharedInstances[index];
        if (shared is not null && shared.Equals(this))
        {
            return shared;
        }

        SharedInstances[index] = this;
        return this;
    }
}

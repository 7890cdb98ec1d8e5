using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Names the members of pools that have not registered. Such an address may be misspelt.</summary>
internal sealed class PoolMemberChecker : ClusterChecker
{
    private const int MaxNamedAddresses = 5;

    public override CheckDefinition Definition => Checks.PoolMembers;

    public override IEnumerable<Violation> Check(HealthContext context) => context.Snapshot.PoolMembers.IsEmpty
        ? []
        : context.Pools.Where(pool => pool.UnregisteredAddresses.Count > 0).Select(Describe);

    private static Violation Describe(Pool pool)
    {
        var addresses = pool.UnregisteredAddresses;
        var rest = addresses.Count - MaxNamedAddresses;
        var others = rest > 0 ? $" and {Plural.Of(rest, "other")}" : "";
        return new Violation(
            Severity.Warning,
            $"in pool '{pool.Name}', no worker for replicas is registered at "
                + string.Join(", ", addresses.Take(MaxNamedAddresses)) + others,
            "start each with exactly that raft address. A worker with another one joins the default pool. "
                + "If an address is wrong, run " + ShellCommand.Of("pools remove", addresses[0]));
    }
}

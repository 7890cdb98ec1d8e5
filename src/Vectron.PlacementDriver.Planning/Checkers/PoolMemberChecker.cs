using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Names the members of pools that have not registered. Such an address may be misspelt.</summary>
internal sealed class PoolMemberChecker : ClusterChecker
{
    private const int MaxNamedAddresses = 5;

    public override CheckDefinition Definition => Checks.PoolMembers;

    public override IEnumerable<Violation> Check(HealthContext context) => context.Snapshot.PoolMembers.IsEmpty
        ? []
        : context.Pools.Where(pool => pool.UnregisteredAddresses.Count > 0).Select(pool => Describe(context, pool));

    private static Violation Describe(HealthContext context, Pool pool)
    {
        var addresses = pool.UnregisteredAddresses;
        var rest = addresses.Count - MaxNamedAddresses;
        var others = rest > 0 ? $" and {Plural.Of(rest, "other")}" : "";
        return new Violation(
            Severity.Warning,
            $"in pool '{pool.Name}', no worker for replicas is registered at "
                + string.Join(", ", addresses.Take(MaxNamedAddresses)) + others,
            Advise(context, pool, addresses[0]));
    }

    private static AdviceText Advise(HealthContext context, Pool pool, string address)
    {
        var removal = ShellCommand.Of("pools remove", address);
        return context.Snapshot.Workers.Values.FirstOrDefault(HasAddress) switch
        {
            { IsSearchOnly: true } worker =>
                InvariantText.Of($"worker {worker.Id} is search-only, and so in no pool: run ") + removal,
            { } worker => InvariantText.Of($"{address} is the gRPC address of worker {worker.Id}: run ") + removal
                + ", and " + ShellCommand.Of($"pools add {pool.Name}", worker.Id),
            null => "start each with exactly that raft address. A worker with another one joins the default pool. "
                + "If an address is wrong, run " + removal,
        };

        bool HasAddress(Worker worker) => !worker.IsRetired
            && new[] { worker.RaftAddress, worker.GrpcAddress }.Contains(address, StringComparer.OrdinalIgnoreCase);
    }
}

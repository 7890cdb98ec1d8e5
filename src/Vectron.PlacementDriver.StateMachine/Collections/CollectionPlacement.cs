using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Collections;

/// <summary>
/// The rules for where a collection's replicas may be placed. Commands normalize the rules before storing them, so in
/// the state every list is sorted ordinally and has no duplicates.
/// </summary>
/// <param name="RequiredCapabilities">Capabilities that a worker must announce, such as "gpu"; may be empty.</param>
/// <param name="UseZones">Allowed zones. An empty list allows all zones.</param>
/// <param name="AvoidZones">Forbidden zones.</param>
public sealed record CollectionPlacement(
    ImmutableArray<string> RequiredCapabilities, ImmutableArray<string> UseZones, ImmutableArray<string> AvoidZones)
{
    private const int MaxListLength = 64;

    /// <summary>Any worker of the default pool.</summary>
    public static CollectionPlacement Default { get; } = new([], [], []);

    /// <summary>The pool whose workers may hold replicas; null for the default pool.</summary>
    [SinceLevel(Level14.Pools)]
    public string? Pool { get; init; }

    /// <summary>Whether the rules may forbid some workers of their pool.</summary>
    internal bool NarrowsPool => !RequiredCapabilities.IsEmpty || !UseZones.IsEmpty || !AvoidZones.IsEmpty;

    /// <summary>Any worker of a pool, by its stored name.</summary>
    internal static CollectionPlacement InPool(string? pool) => pool is null ? Default : Default with { Pool = pool };

    /// <summary>Whether both placements have the same restrictions.</summary>
    public bool Equals(CollectionPlacement? other) => other is not null
        && Pool == other.Pool
        && RequiredCapabilities.SequenceEqual(other.RequiredCapabilities)
        && UseZones.SequenceEqual(other.UseZones)
        && AvoidZones.SequenceEqual(other.AvoidZones);

    /// <inheritdoc/>
    public override int GetHashCode() =>
        unchecked(Hash([Pool ?? "", .. RequiredCapabilities]) + (31 * Hash(UseZones)) + (961 * Hash(AvoidZones)));

    /// <summary>
    /// Finds the first requirement that a worker does not meet; null when the worker may host replicas.
    /// </summary>
    internal CodedMessage? FindUnmetRequirement(Worker worker)
    {
        if (worker.Pool != Pool)
        {
            return MessageCode.LacksPool.With(PoolName.Of(Pool));
        }

        foreach (var required in RequiredCapabilities)
        {
            if (!worker.Capabilities.Contains(required))
            {
                return MessageCode.LacksCapability.With(required);
            }
        }

        var zone = worker.Location.Zone;
        var isInAllowedZone = UseZones.IsEmpty || UseZones.Contains(zone);
        if (!isInAllowedZone)
        {
            return MessageCode.LacksZones.With(UseZones);
        }

        var isInForbiddenZone = AvoidZones.Contains(zone);
        return isInForbiddenZone ? MessageCode.LacksOtherZone.With(zone) : null;
    }

    /// <summary>Whether a worker satisfies the rules. Unlike <see cref="FindUnmetRequirement"/>, this allocates nothing.</summary>
    internal bool Allows(Worker worker)
    {
        if (worker.Pool != Pool)
        {
            return false;
        }

        foreach (var required in RequiredCapabilities)
        {
            if (!worker.Capabilities.Contains(required))
            {
                return false;
            }
        }

        var zone = worker.Location.Zone;
        var isInAllowedZone = UseZones.IsEmpty || UseZones.AsSpan().Contains(zone);
        return isInAllowedZone && !AvoidZones.AsSpan().Contains(zone);
    }

    /// <summary>The workers that satisfy the rules.</summary>
    internal ImmutableArray<Worker> Filter(ImmutableArray<Worker> workers) =>
        workers.RemoveAll(worker => !Allows(worker));

    /// <summary>Returns rules that allow the same workers, without the names of zones that have no effect.</summary>
    /// <param name="existingZones">The zones of all workers.</param>
    internal CollectionPlacement Simplify(SortedSet<string> existingZones)
    {
        if (UseZones.IsEmpty)
        {
            return this with { AvoidZones = [.. AvoidZones.Where(existingZones.Contains)] };
        }

        ImmutableArray<string> usedZones = [.. UseZones.Where(existingZones.Contains).Except(AvoidZones)];

        // An empty list would allow all zones.
        return usedZones.IsEmpty ? this : this with { UseZones = usedZones, AvoidZones = [] };
    }

    /// <summary>Returns the same rules in their stored form, with every list sorted and deduplicated.</summary>
    internal CollectionPlacement Normalize()
    {
        var pool = PoolName.ToStored(Pool);
        return NarrowsPool
            ? new(SortDistinct(RequiredCapabilities), SortDistinct(UseZones), SortDistinct(AvoidZones)) { Pool = pool }
            : InPool(pool);
    }

    /// <summary>Returns an error message for the first invalid rule; null when all are valid.</summary>
    internal string? Validate() =>
        ValidateList("required capability", RequiredCapabilities)
        ?? ValidateList("zone to use", UseZones)
        ?? ValidateList("zone to avoid", AvoidZones)
        ?? (Pool is null ? null : PoolName.Validate(Pool));

    private static string? ValidateList(string fieldName, ImmutableArray<string> values)
    {
        if (values.IsDefault || values.Length > MaxListLength)
        {
            // The list is missing or too long. Feature level 1 stores this text in the state, so it must not change.
            return string.Create(CultureInfo.InvariantCulture, $"at most {MaxListLength} of {fieldName} are allowed");
        }

        foreach (var value in values)
        {
            if (TextRule.ValidateRequired(fieldName, value ?? "") is { } error)
            {
                return error;
            }
        }

        return null;
    }

    private static int Hash(ImmutableArray<string> names) => KeyHash.Of(string.Join('\n', names)).GetHashCode();

    private static ImmutableArray<string> SortDistinct(ImmutableArray<string> values) =>
        [.. values.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
}

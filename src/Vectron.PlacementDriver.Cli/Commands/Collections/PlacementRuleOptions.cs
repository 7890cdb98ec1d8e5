using System.CommandLine;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>
/// The options for a collection's placement rules, shared by <c>collections create</c> and <c>placement set</c>.
/// </summary>
internal static class PlacementRuleOptions
{
    /// <summary>The replication factor.</summary>
    public static Option<int?> ReplicationFactor { get; } = new("--replication-factor")
    {
        Description = "Replicas of each shard, 1 to 7",
    };

    /// <summary>The required capabilities.</summary>
    public static Option<string[]> RequiredCapabilities { get; } = CreateMultiValueOption("--require", "Capability that a worker must announce to hold replicas, such as gpu");

    /// <summary>The allowed zones.</summary>
    public static Option<string[]> AllowedZones { get; } = CreateMultiValueOption("--use-zone", "Allowed zone; may be repeated");

    /// <summary>The forbidden zones.</summary>
    public static Option<string[]> ForbiddenZones { get; } = CreateMultiValueOption("--avoid-zone", "Forbidden zone; may be repeated");

    /// <summary>The pool.</summary>
    public static Option<string> Pool { get; } = new("--pool")
    {
        Description = "Pool of the workers that hold the replicas; needs the role operator",
        Validators =
        {
            // The API takes an empty name for none, so an unset variable in a script would go unnoticed.
            result =>
            {
                if (result.Tokens is [{ Value: "" }])
                {
                    result.AddError("--pool needs a name, such as default");
                }
            },
        },
    };

    /// <summary>Creates an option that takes several values.</summary>
    public static Option<string[]> CreateMultiValueOption(string name, string description) =>
        new(name) { Description = description, AllowMultipleArgumentsPerToken = true };
}

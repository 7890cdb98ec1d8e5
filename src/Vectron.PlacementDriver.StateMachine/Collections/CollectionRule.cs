using System.Globalization;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Collections;

/// <summary>Validates the name, dimension and replication factor of a collection.</summary>
public static class CollectionRule
{
    /// <summary>The highest replication factor.</summary>
    public const int MaxReplicationFactor = 7;

    /// <summary>The largest number of components of a vector.</summary>
    public const int MaxDimension = 65_536;

    /// <summary>Checks a name: 1 to 255 UTF-8 bytes, no control characters.</summary>
    /// <returns>An error message that names the field, its value and the limit; null when valid.</returns>
    public static string? ValidateCollectionName(string name) => TextRule.ValidateRequired("collection name", name);

    /// <summary>Checks a dimension: 1 to <see cref="MaxDimension"/>.</summary>
    /// <returns>An error message that names the field, its value and the limit; null when valid.</returns>
    public static string? ValidateDimension(int dimension) => dimension is >= 1 and <= MaxDimension
        ? null
        : string.Create(CultureInfo.InvariantCulture, $"dimension {dimension} must be from 1 to {MaxDimension}");

    /// <summary>The error message for a collection that does not exist.</summary>
    public static CodedMessage CreateNotFoundMessage(string name) => MessageCode.CollectionNotFound.With(name);

    /// <summary>Returns an error message for an invalid replication factor; null when it is valid.</summary>
    internal static string? ValidateReplicationFactor(int factor, bool isForced)
    {
        if (factor is < 1 or > MaxReplicationFactor)
        {
            return InvariantText.Of($"replication_factor {factor} must be from 1 to {MaxReplicationFactor}");
        }

        if (factor % 2 == 0 && !isForced)
        {
            return InvariantText.Of($"replication_factor {factor} must be odd: ")
                + "an even number of replicas adds no safety; force it if you must";
        }

        return null;
    }
}

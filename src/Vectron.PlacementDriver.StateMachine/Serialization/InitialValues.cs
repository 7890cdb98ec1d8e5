using System.Collections;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// Most properties of shards and workers keep their initial values. Omitting them makes a snapshot much smaller.
/// </summary>
internal static class InitialValues
{
    // The templates set only the required properties, so all others have their initial values.
    private static readonly Worker WorkerTemplate = new() { Id = 0, GrpcAddress = "", RaftAddress = "" };
    private static readonly Shard ShardTemplate = new()
    {
        Id = 0,
        Collection = "",
        Dimension = 0,
        Distance = default,
        Range = default,
        Epoch = 0,
        ReplicationFactor = 0,
        Replicas = [],
        BootstrapMembers = [],
    };

    /// <summary>Makes the serializer skip each optional property of a type while it has its initial value.</summary>
    public static void Omit(JsonTypeInfo type)
    {
        if (FindTemplate(type.Type) is not { } template)
        {
            return;
        }

        var optionalProperties = type.Properties.Where(property => !property.IsRequired);
        foreach (var property in optionalProperties)
        {
            // A property that is initially null needs no rule, because DomainJson already omits nulls.
            var initialValue = property.Get?.Invoke(template);
            if (initialValue is not null)
            {
                property.ShouldSerialize = (_, value) => DiffersFromInitialValue(value, initialValue);
            }
        }
    }

    // Returns null for a type that is always written in full.
    private static object? FindTemplate(Type type)
    {
        if (type == typeof(Shard))
        {
            return ShardTemplate;
        }

        return type == typeof(Worker) ? WorkerTemplate : null;
    }

    // Every collection is initially empty.
    private static bool DiffersFromInitialValue(object? value, object initialValue) =>
        value is ICollection collection ? collection.Count > 0 : !initialValue.Equals(value);
}

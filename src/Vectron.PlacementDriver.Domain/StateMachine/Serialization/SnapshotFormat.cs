using System.Collections;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// Selects the format of snapshot lines: each feature level has a full format, and a format for comparing states.
/// </summary>
internal static class SnapshotFormat
{
    // OmitInitialValues reads the initial values of optional properties from these instances.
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

    private static readonly ImmutableArray<JsonTypeInfo<SnapshotLine>> FullFormats = CreateAll(includeMessages: true);
    private static readonly ImmutableArray<JsonTypeInfo<SnapshotLine>> ComparisonFormats = CreateAll(includeMessages: false);

    /// <summary>Returns the line format for the given feature level.</summary>
    /// <param name="level">The feature level.</param>
    /// <param name="includeMessages">
    /// Whether to include human-readable text. <see cref="StateHash"/> uses the format without it.
    /// </param>
    public static JsonTypeInfo<SnapshotLine> Of(int level, bool includeMessages)
    {
        var formats = includeMessages ? FullFormats : ComparisonFormats;
        return formats[level - FeatureLevels.First];
    }

    private static ImmutableArray<JsonTypeInfo<SnapshotLine>> CreateAll(bool includeMessages)
    {
        var formats = ImmutableArray.CreateBuilder<JsonTypeInfo<SnapshotLine>>();
        for (var level = FeatureLevels.First; level <= FeatureLevels.Newest; level++)
        {
            formats.Add(Create(level, includeMessages));
        }

        return formats.ToImmutable();
    }

    private static JsonTypeInfo<SnapshotLine> Create(int level, bool includeMessages)
    {
        // OmitNewerMembers must come after OmitInitialValues, because the last modifier of a property wins. This
        // ensures that properties from higher feature levels are left out regardless of their values.
        IJsonTypeInfoResolver resolver = DomainJson.Default;
        if (level >= FeatureLevels.CompactSnapshots)
        {
            resolver = resolver.WithAddedModifier(OmitInitialValues);
        }

        resolver = resolver.WithAddedModifier(type => OmitNewerMembers(type, level));
        if (!includeMessages)
        {
            resolver = resolver.WithAddedModifier(OmitMessages);
        }

        var options = new JsonSerializerOptions(DomainJson.Default.Options) { TypeInfoResolver = resolver };
        if (level < FeatureLevels.Newest)
        {
            // This converter writes messages as plain text if their codes are newer than the level.
            options.Converters.Insert(0, new CodedMessageConverter(level));
        }

        return (JsonTypeInfo<SnapshotLine>)options.GetTypeInfo(typeof(SnapshotLine));
    }

    private static void OmitNewerMembers(JsonTypeInfo type, int level)
    {
        foreach (var property in type.Properties)
        {
            var attributes =
                property.AttributeProvider?.GetCustomAttributes(typeof(SinceLevelAttribute), inherit: false);
            if (attributes is [SinceLevelAttribute since] && since.Level > level)
            {
                property.ShouldSerialize = static (_, _) => false;
            }
        }
    }

    // Most properties of shards and workers keep their initial values. Omitting them makes a snapshot much smaller.
    private static void OmitInitialValues(JsonTypeInfo type)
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

    // Returns an instance whose properties have their initial values; null for a type that is always written in full.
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

    private static void OmitMessages(JsonTypeInfo type)
    {
        foreach (var property in type.Properties)
        {
            if (property.PropertyType == typeof(CodedMessage))
            {
                property.ShouldSerialize = static (_, _) => false;
            }
        }
    }
}

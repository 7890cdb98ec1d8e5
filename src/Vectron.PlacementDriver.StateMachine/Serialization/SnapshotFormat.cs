using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// Selects the format of snapshot lines: each feature level has a full format, and a format for comparing states.
/// </summary>
internal static class SnapshotFormat
{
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
        IJsonTypeInfoResolver resolver = DomainJson.Default;
        if (level >= Level2.CompactSnapshots)
        {
            resolver = resolver.WithAddedModifier(InitialValues.Omit);
        }

        // The last modifier of a property wins, so properties of higher levels are left out whatever their values.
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

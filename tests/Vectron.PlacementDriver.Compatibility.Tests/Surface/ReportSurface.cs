using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>Describes the JSON of every vectron-pd report by walking its types as the serializer does.</summary>
internal static class ReportSurface
{
    // Use the program's own serializer options.
    private static readonly JsonSerializerOptions Options = (JsonSerializerOptions)typeof(CommandOutput)
        .GetField("JsonOptions", BindingFlags.NonPublic | BindingFlags.Static)!.GetValue(null)!;

    public static IEnumerable<(string Name, string Description)> Describe()
    {
        Options.MakeReadOnly(populateMissingResolver: true);
        return typeof(Report).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(Report)) && !type.IsAbstract)
            .SelectMany(type => Describe(type, type.Name, []));
    }

    private static IEnumerable<(string, string)> Describe(Type type, string path, IReadOnlyCollection<Type> enclosingTypes)
    {
        var underlying = Nullable.GetUnderlyingType(type) ?? type;
        var info = Options.GetTypeInfo(underlying);
        var nullSuffix = underlying == type ? "" : " or null";
        return info.Kind switch
        {
            _ when underlying.IsEnum => Enum.GetValues(underlying).Cast<object>().Select(value => (path, $"{JsonSerializer.Serialize(value, underlying, Options)}{nullSuffix}")),
            JsonTypeInfoKind.Object when enclosingTypes.Contains(underlying) => [(path, "object as above")],
            JsonTypeInfoKind.Object => info.Properties
                .Where(property => property.Get is not null)
                .SelectMany(property => Describe(property.PropertyType, $"{path}.{property.Name}", [.. enclosingTypes, underlying]))
                .Prepend((path, $"object{nullSuffix}")),
            JsonTypeInfoKind.Enumerable => Describe(info.ElementType!, $"{path}[]", enclosingTypes).Prepend((path, $"array{nullSuffix}")),
            JsonTypeInfoKind.Dictionary => Describe(info.ElementType!, $"{path}{{}}", enclosingTypes).Prepend((path, $"object by name{nullSuffix}")),
            _ => [(path, $"{TypeName.Of(underlying)}{nullSuffix}")],
        };
    }
}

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

    public static IEnumerable<(string Name, string Is)> Describe()
    {
        Options.MakeReadOnly(populateMissingResolver: true);
        return typeof(Report).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(Report)) && !type.IsAbstract)
            .SelectMany(type => Describe(type, type.Name, []));
    }

    private static IEnumerable<(string, string)> Describe(Type type, string path, IReadOnlyCollection<Type> outer)
    {
        var plain = Nullable.GetUnderlyingType(type) ?? type;
        var info = Options.GetTypeInfo(plain);
        var missing = plain == type ? "" : " or null";
        return info.Kind switch
        {
            _ when plain.IsEnum => Enum.GetValues(plain).Cast<object>().Select(value => (path, $"{JsonSerializer.Serialize(value, plain, Options)}{missing}")),
            JsonTypeInfoKind.Object when outer.Contains(plain) => [(path, "object as above")],
            JsonTypeInfoKind.Object => info.Properties
                .Where(property => property.Get is not null)
                .SelectMany(property => Describe(property.PropertyType, $"{path}.{property.Name}", [.. outer, plain]))
                .Prepend((path, $"object{missing}")),
            JsonTypeInfoKind.Enumerable => Describe(info.ElementType!, $"{path}[]", outer).Prepend((path, $"array{missing}")),
            JsonTypeInfoKind.Dictionary => Describe(info.ElementType!, $"{path}{{}}", outer).Prepend((path, $"object by name{missing}")),
            _ => [(path, $"{TypeName.Of(plain)}{missing}")],
        };
    }
}

using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Vectron.PlacementDriver.Testing;

/// <summary>A name that a stored JSON document can contain: a property, an enum value or a derived type.</summary>
/// <param name="Path">The name, after those of the properties that lead to it.</param>
/// <param name="Property">The property that has the name; null for other names.</param>
public sealed record StoredName(string Path, JsonPropertyInfo? Property = null)
{
    /// <summary>Lists all names within a type. It cannot see those that a custom converter writes.</summary>
    public static IEnumerable<StoredName> List(string path, JsonTypeInfo info)
    {
        if ((info.ElementType ?? Nullable.GetUnderlyingType(info.Type)) is { } innerType)
        {
            return List(path, info.Options.GetTypeInfo(innerType));
        }

        if (info.Type.IsEnum)
        {
            return Enum.GetValues(info.Type).Cast<object>()
                .Select(value => new StoredName($"{path} = {JsonSerializer.Serialize(value, info)}"));
        }

        if (info.PolymorphismOptions is { } polymorphism)
        {
            return polymorphism.DerivedTypes.SelectMany(derived =>
                ListWithChildren(new StoredName($"{path}({derived.TypeDiscriminator})"), derived.DerivedType));
        }

        return info.Properties.Where(property => property.Get is not null).SelectMany(property =>
            ListWithChildren(new StoredName($"{path}.{property.Name}", property), property.PropertyType));

        IEnumerable<StoredName> ListWithChildren(StoredName name, Type type) =>
            List(name.Path, info.Options.GetTypeInfo(type)).Prepend(name);
    }
}

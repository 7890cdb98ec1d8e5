using System.Reflection;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>Formats type names in C# syntax.</summary>
internal static class TypeName
{
    public static string Of(Type type) =>
        Nullable.GetUnderlyingType(type) is { } inner ? $"{Of(inner)}?"
        : type.IsArray ? $"{Of(type.GetElementType()!)}[]"
        : type.IsGenericType ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GetGenericArguments().Select(Of))}>"
        : type.Name;

    /// <summary>Formats a type, and adds a question mark after each nullable reference type.</summary>
    public static string Of(NullabilityInfo info) => (info.Type switch
    {
        { IsValueType: true } => Of(info.Type),
        { IsArray: true } => $"{Of(info.ElementType!)}[]",
        { IsGenericType: true } => $"{info.Type.Name.Split('`')[0]}<{string.Join(", ", info.GenericTypeArguments.Select(Of))}>",
        _ => info.Type.Name,
    }) + (info is { ReadState: NullabilityState.Nullable, Type.IsValueType: false } ? "?" : "");
}

using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>
/// Describes the public API of the packaged libraries. Each line is a capability, so adding lines is always compatible.
/// For example, unsealing a type adds a line, and sealing it removes one.
/// </summary>
internal static class PackageSurface
{
    private const BindingFlags DeclaredMembers =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    // The code generator adds these methods to every message.
    private static readonly HashSet<string> GeneratedMessageMethods = [.. typeof(IMessage<>).GetMethods()
        .Concat(typeof(IMessage).GetMethods()).Concat(typeof(IDeepCloneable<>).GetMethods()).Concat(typeof(object).GetMethods())
        .Select(method => method.Name)];

    private static readonly NullabilityInfoContext Nullability = new();

    public static IEnumerable<(string Name, string Is)> Describe() =>
        new[] { typeof(PlacementDriverClient), typeof(PlacementService), typeof(KeyHash) }
            .SelectMany(type => type.Assembly.GetExportedTypes())
            .SelectMany(type => Describe(type).Concat(type.GetMembers(DeclaredMembers).SelectMany(member => Describe(type, member))));

    private static IEnumerable<(string, string)> Describe(Type type)
    {
        var name = $"type {type.FullName}";
        yield return (name, type.IsInterface ? "interface" : type.IsEnum ? "enum" : type.IsValueType ? "struct" : "class");
        if (type is { IsSealed: false, IsInterface: false })
        {
            yield return (name, "can be inherited");
        }

        foreach (var other in type.GetInterfaces().Append(type.BaseType).OfType<Type>().Where(other => other.IsVisible))
        {
            yield return (name, $"is {TypeName.Of(other)}");
        }
    }

    private static IEnumerable<(string, string)> Describe(Type type, MemberInfo member)
    {
        var name = $"{type.FullName}.{member.Name}";
        return member switch
        {
            FieldInfo { IsPublic: true } field =>
                [(name, $"{TypeName.Of(Nullability.Create(field))} {(field.IsLiteral ? Value(field.GetRawConstantValue()) : field.IsInitOnly ? "readonly" : "variable")}")],
            ConstructorInfo { IsStatic: false } constructor when IsAccessible(constructor) =>
                [($"new {type.FullName}({Types(constructor)})", $"({Names(constructor)}){Required(type, constructor)}")],
            MethodInfo method when IsAccessible(method) && !(typeof(IMessage).IsAssignableFrom(type) && GeneratedMessageMethods.Contains(method.Name)) =>
                [($"{name}({Types(method)})", $"{Modifiers(type, method)}{Of(method)} ({Names(method)})")],
            _ => [],
        };
    }

    private static bool IsAccessible(MethodBase method) =>
        method.IsPublic || ((method.IsFamily || method.IsFamilyOrAssembly) && !method.DeclaringType!.IsSealed);

    private static string Modifiers(Type type, MethodInfo method) => string.Concat(
        method.IsStatic ? "static " : "",
        method.IsVirtual && !method.IsFinal && !type.IsSealed ? "virtual " : "",
        method.ReturnParameter.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit)) ? "init " : "");

    private static string Types(MethodBase method) => string.Join(", ", method.GetParameters().Select(Of));

    // Parameter names and defaults are part of the API: callers may use named arguments, and defaults are compiled into
    // them.
    private static string Names(MethodBase method) => string.Join(", ", method.GetParameters()
        .Select(parameter => parameter.HasDefaultValue ? $"{parameter.Name} = {Value(parameter.RawDefaultValue)}" : parameter.Name));

    private static string Required(Type type, ConstructorInfo constructor) => constructor.IsDefined(typeof(System.Diagnostics.CodeAnalysis.SetsRequiredMembersAttribute))
        ? ""
        : string.Concat(type.GetProperties().Where(property => property.IsDefined(typeof(RequiredMemberAttribute))).Select(property => $", sets {property.Name}"));

    private static string Value(object? value) => value is null ? "default" : Convert.ToString(value, CultureInfo.InvariantCulture)!;

    private static string Of(MethodInfo method) => TypeName.Of(Nullability.Create(method.ReturnParameter));

    private static string Of(ParameterInfo parameter) => TypeName.Of(Nullability.Create(parameter));
}

using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using Google.Protobuf;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>
/// Describes the public API of the packages as lines of text. Each line states something that callers can do,
/// so a change that only adds lines is always compatible. For example, unsealing a type adds a line, and sealing it
/// removes one.
/// </summary>
internal static class PackageSurface
{
    private const BindingFlags DeclaredMembers =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    private static readonly string[] AssemblyNames =
        ["Vectron.PlacementDriver.Client", "Vectron.PlacementDriver.Protocol", "Vectron.PlacementDriver.Routing"];

    // The protobuf code generator adds these methods to every message class.
    private static readonly HashSet<string> GeneratedMessageMethods = [.. typeof(IMessage<>).GetMethods()
        .Concat(typeof(IMessage).GetMethods()).Concat(typeof(IDeepCloneable<>).GetMethods()).Concat(typeof(object).GetMethods())
        .Select(method => method.Name)];

    private static readonly NullabilityInfoContext Nullability = new();

    public static IEnumerable<(string Name, string Description)> Describe() =>
        AssemblyNames.SelectMany(name => Assembly.Load(name).GetExportedTypes()).SelectMany(DescribeWithMembers);

    public static IEnumerable<(string Name, string Description)> DescribeWithMembers(Type type) =>
    [
        .. Describe(type),
        .. type.GetMembers(DeclaredMembers).SelectMany(member => Describe(type, member)),
    ];

    private static IEnumerable<(string, string)> Describe(Type type)
    {
        var name = $"type {type.FullName}";
        yield return (name, type.IsInterface ? "interface" : type.IsEnum ? "enum" : type.IsValueType ? "struct" : "class");
        yield return (name, $"in {type.Assembly.GetName().Name}");

        // One line lists all abstract methods, because an added one breaks every implementation outside this project.
        if (type.IsInterface || (!type.IsSealed && type.GetConstructors(DeclaredMembers).Any(IsAccessible)))
        {
            yield return (name, $"subtypes implement ({FormatAbstractMethods(type)})");
        }

        if (type is { IsSealed: false, IsInterface: false })
        {
            yield return (name, "can be inherited");
        }

        foreach (var supertype in type.GetInterfaces().Append(type.BaseType).OfType<Type>().Where(supertype => supertype.IsVisible))
        {
            yield return (name, $"is {TypeName.Of(supertype)}");
        }
    }

    private static IEnumerable<(string, string)> Describe(Type type, MemberInfo member)
    {
        var name = $"{type.FullName}.{member.Name}";
        return member switch
        {
            FieldInfo { IsPublic: true } field =>
                [(name, $"{TypeName.Of(Nullability.Create(field))} {(field.IsLiteral ? FormatValue(field.GetRawConstantValue()) : field.IsInitOnly ? "readonly" : "variable")}")],
            ConstructorInfo { IsStatic: false } constructor when IsAccessible(constructor) =>
                [($"new {type.FullName}({FormatParameterTypes(constructor)})", $"({FormatParameterNames(constructor)}){FormatRequiredMembers(type, constructor)}")],
            MethodInfo method when IsAccessible(method) && !(typeof(IMessage).IsAssignableFrom(type) && GeneratedMessageMethods.Contains(method.Name)) =>
                [($"{name}({FormatParameterTypes(method)})", $"{FormatModifiers(type, method)}{FormatType(method)} ({FormatParameterNames(method)})")],
            _ => [],
        };
    }

    private static bool IsAccessible(MethodBase method) =>
        method.IsPublic || ((method.IsFamily || method.IsFamilyOrAssembly) && !method.DeclaringType!.IsSealed);

    private static string FormatAbstractMethods(Type type)
    {
        Type[] types = type.IsInterface ? [type, .. type.GetInterfaces()] : [type];
        var names = types
            .SelectMany(each => each.GetMethods(DeclaredMembers & ~BindingFlags.DeclaredOnly))
            .Where(method => method.IsAbstract)
            .Select(method => method.Name);
        return string.Join(", ", names.Order(StringComparer.Ordinal));
    }

    private static string FormatModifiers(Type type, MethodInfo method) => string.Concat(
        method.IsStatic ? "static " : "",
        method.IsVirtual && !method.IsFinal && !type.IsSealed ? "virtual " : "",
        method.ReturnParameter.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit)) ? "init " : "");

    private static string FormatParameterTypes(MethodBase method) => string.Join(", ", method.GetParameters().Select(FormatType));

    // Parameter names and defaults are part of the API: callers may use named arguments, and default values are
    // compiled into the caller's code.
    private static string FormatParameterNames(MethodBase method) => string.Join(", ", method.GetParameters()
        .Select(parameter => parameter.HasDefaultValue
            ? $"{parameter.Name} = {FormatValue(parameter.RawDefaultValue)}"
            : parameter.Name));

    private static string FormatRequiredMembers(Type type, ConstructorInfo constructor) => constructor.IsDefined(typeof(System.Diagnostics.CodeAnalysis.SetsRequiredMembersAttribute))
        ? ""
        : string.Concat(type.GetProperties().Where(property => property.IsDefined(typeof(RequiredMemberAttribute))).Select(property => $", sets {property.Name}"));

    private static string FormatValue(object? value) => value is null ? "default" : Convert.ToString(value, CultureInfo.InvariantCulture)!;

    private static string FormatType(MethodInfo method) => TypeName.Of(Nullability.Create(method.ReturnParameter));

    private static string FormatType(ParameterInfo parameter) => TypeName.Of(Nullability.Create(parameter));
}

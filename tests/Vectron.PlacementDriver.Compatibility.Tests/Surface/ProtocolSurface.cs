using System.Reflection;
using Google.Protobuf.Reflection;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>Describes the messages, fields, enums and RPCs of every proto file.</summary>
internal static class ProtocolSurface
{
    public static IEnumerable<(string Name, string Description)> Describe() => GetFileDescriptors().SelectMany(file =>
        file.Services.SelectMany(service => service.Methods.Select(Describe))
            .Concat(file.MessageTypes.SelectMany(Describe))
            .Concat(file.EnumTypes.SelectMany(Describe)));

    /// <summary>Finds the descriptor of every proto file through its generated class.</summary>
    public static IEnumerable<FileDescriptor> GetFileDescriptors() => typeof(PlacementService).Assembly.GetExportedTypes()
        .Select(type => type.GetProperty("Descriptor", BindingFlags.Public | BindingFlags.Static)?.GetValue(null))
        .OfType<FileDescriptor>();

    private static (string, string) Describe(MethodDescriptor method) => (
        $"rpc {method.Service.FullName}/{method.Name}",
        $"({GetStreamPrefix(method.IsClientStreaming)}{method.InputType.FullName}) returns ({GetStreamPrefix(method.IsServerStreaming)}{method.OutputType.FullName})");

    private static string GetStreamPrefix(bool isStreaming) => isStreaming ? "stream " : "";

    private static IEnumerable<(string, string)> Describe(MessageDescriptor message) =>
        message.Fields.InDeclarationOrder().Select(Describe)
            .Prepend(($"message {message.FullName}", "message"))
            .Concat(message.NestedTypes.SelectMany(Describe))
            .Concat(message.EnumTypes.SelectMany(Describe));

    private static (string, string) Describe(FieldDescriptor field)
    {
        var type = field.FieldType switch
        {
            FieldType.Message or FieldType.Group => field.MessageType.FullName,
            FieldType.Enum => field.EnumType.FullName,
            var scalarType => scalarType.ToString().ToLowerInvariant(),
        };
        var label = field.IsMap ? "map " : field.IsRepeated ? "repeated " : field.HasPresence && field.FieldType != FieldType.Message ? "optional " : "";
        var oneofSuffix = field.RealContainingOneof is { } oneof ? $" in {oneof.Name}" : "";
        return ($"field {field.ContainingType.FullName}.{field.Name}", $"{label}{type} = {field.FieldNumber}{oneofSuffix}, json {field.JsonName}");
    }

    private static IEnumerable<(string, string)> Describe(EnumDescriptor type) =>
        type.Values.Select(value => ($"enum {type.FullName}.{value.Name}", $"{value.Number}"));
}

using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>The source-generated JSON serializers for the web page's data.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    Converters = [typeof(VisibleTextConverter)])]
[JsonSerializable(typeof(PageActivity))]
[JsonSerializable(typeof(PageChange))]
[JsonSerializable(typeof(PageExplanation))]
[JsonSerializable(typeof(PageProgress))]
internal sealed partial class PageJson : JsonSerializerContext;

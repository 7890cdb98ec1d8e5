using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>Sets up the serializer so that a property that a snapshot line omits keeps its initial value.</summary>
internal static class SnapshotLineJson
{
    public static JsonTypeInfo<SnapshotLine> CreateTypeInfo()
    {
        var options = new JsonSerializerOptions(DomainJson.Default.Options)
        {
            TypeInfoResolver = DomainJson.Default.WithAddedModifier(KeepInitialValues),
        };
        return (JsonTypeInfo<SnapshotLine>)options.GetTypeInfo(typeof(SnapshotLine));
    }

    // Generated code reads an object as "new T { A = a, B = b }". If the JSON lacks B, that overwrites B's initial
    // value with null or zero. This modifier makes the serializer call "new T()", and then a setter for each property
    // in the JSON.
    private static void KeepInitialValues(JsonTypeInfo type)
    {
        if (type.ConstructorAttributeProvider is not ConstructorInfo constructor)
        {
            return;
        }

        if (constructor.GetParameters().Length > 0)
        {
            return;
        }

        // The "init" setters are called by reflection. That works with Native AOT, because the generated code
        // references each constructor and property.
        type.CreateObject = ConstructorInvoker.Create(constructor).Invoke;
        foreach (var property in type.Properties)
        {
            var setMethod = (property.AttributeProvider as PropertyInfo)?.SetMethod;
            if (property.Set is not null && setMethod is not null)
            {
                var setter = MethodInvoker.Create(setMethod);
                property.Set = (target, value) => setter.Invoke(target, value);
            }
        }
    }
}

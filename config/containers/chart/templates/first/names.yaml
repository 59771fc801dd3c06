{{- /*
Notes this chart's name for checks.yaml. All charts of a release share .Release, and Helm renders deeper
folders first. So each alias in a parent knows the names of the others.
*/}}
{{- $_ := set .Release "cartwheelNames" (append (.Release.cartwheelNames | default list) (include "cartwheel.name" .)) }}
